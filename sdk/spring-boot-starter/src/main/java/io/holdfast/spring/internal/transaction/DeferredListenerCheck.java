package io.holdfast.spring.internal.transaction;

import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.routing.ShardingHints;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.function.SingletonSupplier;

/**
 * The fence defers the transactional listener of a {@link CalledTransactions call} to the end of its operation. This fails the operation if the
 * tenant, table name or sharding hint of that call has been reset by then. Thread-safe.
 */
final class DeferredListenerCheck {

    private final ConfigurableListableBeanFactory beans;
    private final Method listener;
    private final Supplier<Boolean> inheritsState;

    DeferredListenerCheck(ConfigurableListableBeanFactory beans, String beanName, Method listener) {
        this.beans = beans;
        this.listener = listener;
        inheritsState = SingletonSupplier.of(() -> inheritsState(beans.getBean(beanName)));
    }

    void onEvent() {
        if (!CalledTransactions.areSeparate()
                || !(beans.getBeanProvider(Holdfast.class).getIfUnique() instanceof ClientRuntime client)) {
            return;
        }
        List<String> published = client.threadState();
        CurrentScope.checkAtEnd(() -> {
            if (!published.equals(client.threadState()) && inheritsState.get()) {
                throw new IllegalStateException("the listener " + listener.getDeclaringClass().getSimpleName() + "."
                        + listener.getName() + " runs when the operation ends, and would use a different tenant,"
                        + " table name or sharding hint from the call that published the event. Set that state in"
                        + " the listener, or use @EventListener");
            }
        });
    }

    /** Whether it uses a database without setting such state itself. */
    private boolean inheritsState(Object bean) {
        List<Call> calls = new ReachableCode(beans, AdviceChain.singletonTarget(bean)).from(listener);
        return calls.stream().anyMatch(call -> WritingCalls.includes(call) || WritingCalls.isAnyQuery(call))
                && calls.stream().noneMatch(call -> call.type().getName().equals(ShardingHints.MANAGER)
                        || ThreadLocal.class.isAssignableFrom(call.type()) && call.methodName().equals("set"));
    }
}
