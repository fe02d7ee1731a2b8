package io.holdfast.spring.internal.transaction;

import io.holdfast.client.Saga;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.TransactionalMethods;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.CheckSwitches;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Check T17: a transactional listener begins a Saga inside a {@code @Transactional} method. That call is refused, but Spring only logs the
 * exception of a listener. So this fails the publisher, which can still roll back. Thread-safe.
 */
final class ListenerSagaCheck {

    private static final String CODE = "T17";
    private static final Set<String> BEGINNING = Set.of("start", "run");

    private final Supplier<Optional<Method>> transactionalStarter;

    ListenerSagaCheck(ConfigurableListableBeanFactory beans, String beanName, Method listener) {
        transactionalStarter = SingletonSupplier.of(() -> CheckSwitches.isOn(beans, CODE)
                ? find(beans, AdviceChain.singletonTarget(beans.getBean(beanName)), listener)
                : Optional.<Method>empty());
    }

    /** The listener of an operation may start a Saga in a transaction, as the operation may. */
    void onEvent() {
        if (ClientRuntime.operation() != null) {
            return;
        }
        transactionalStarter.get().ifPresent(method -> {
            throw new IllegalStateException("[holdfast " + CODE + "] a listener of this event begins a Saga in the"
                    + " @Transactional method " + method.getDeclaringClass().getSimpleName() + "." + method.getName()
                    + ", but a Saga cannot begin in a database transaction. Begin it outside that method, or send a message");
        });
    }

    private static Optional<Method> find(ConfigurableListableBeanFactory beans, Object bean, Method listener) {
        // A lambda may run on another thread, or after the commit.
        ReachableCode code = new ReachableCode(beans, bean, callee -> true);
        try {
            if (TransactionalMethods.hasTransaction(listener, ClassUtils.getUserClass(bean))
                    && beginsSaga(code.regionOf(listener))) {
                return Optional.of(listener);
            }
            return code.from(listener).stream().filter(call -> ReachableCode.isApplication(call.type()))
                    .flatMap(call -> call.method().stream().filter(
                            method -> TransactionalMethods.hasTransaction(method, call.type())
                                    && beginsSaga(code.regionOf(call))))
                    .findFirst();
        } catch (LinkageError | TypeNotPresentException refusedWhenItRuns) {
            return Optional.empty();
        }
    }

    private static boolean beginsSaga(CodeRegion region) {
        return region.bodies().stream().flatMap(body -> body.calls().stream())
                .anyMatch(call -> call.owner().equals(Saga.class.getName()) && BEGINNING.contains(call.name()))
                && region.calls().stream().noneMatch(ListenerSagaCheck::leavesTransaction);
    }

    private static boolean leavesTransaction(Call call) {
        return WritingCalls.annotations(call).contains(Async.class) || TransactionalMethods.suspends(call);
    }
}
