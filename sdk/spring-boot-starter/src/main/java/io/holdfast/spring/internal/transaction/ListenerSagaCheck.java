package io.holdfast.spring.internal.transaction;

import io.holdfast.client.Saga;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.TransactionalMethods;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.CheckSwitches;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Check T17: a transactional listener waits for a Saga inside a database transaction. That call is refused, but Spring only logs the
 * exception of a listener. So this fails the publisher, which can still roll back. Thread-safe.
 */
final class ListenerSagaCheck {

    static final String CODE = "T17";
    private static final Set<String> TEMPLATES = Set.of(TransactionTemplate.class.getName(),
            TransactionOperations.class.getName());

    private final Supplier<Optional<Method>> waitingMethod;

    ListenerSagaCheck(ConfigurableListableBeanFactory beans, String beanName, Method listener) {
        waitingMethod = SingletonSupplier.of(() -> CheckSwitches.isOn(beans, CODE)
                ? find(beans, AdviceChain.singletonTarget(beans.getBean(beanName)), listener)
                : Optional.<Method>empty());
    }

    /** The listener of an operation may start a Saga in a transaction, as the operation may. */
    void onEvent() {
        if (ClientRuntime.operation() != null) {
            return;
        }
        waitingMethod.get().ifPresent(method -> {
            throw new IllegalStateException("[holdfast " + CODE + "] a listener of this event waits for a Saga in the"
                    + " database transaction of " + method.getDeclaringClass().getSimpleName() + "." + method.getName()
                    + ". Use start() instead of run(), or call it outside that transaction");
        });
    }

    private static Optional<Method> find(ConfigurableListableBeanFactory beans, Object bean, Method listener) {
        // Any other lambda may run on another thread, or after the commit.
        ReachableCode code = new ReachableCode(beans, bean, callee -> !isTemplate(callee));
        try {
            if (TransactionalMethods.hasTransaction(listener, ClassUtils.getUserClass(bean))
                    && runsSaga(code, code.regionOf(listener))
                    || code.lambdasOf(listener).stream().anyMatch(
                            lambdas -> isTemplate(lambdas.task().callee()) && runsSaga(code, code.regionOf(lambdas)))) {
                return Optional.of(listener);
            }
            return code.from(listener).stream().filter(call -> ReachableCode.isApplication(call.type()))
                    .flatMap(call -> call.method().stream().filter(
                            method -> TransactionalMethods.hasTransaction(method, call.type())
                                    && runsSaga(code, code.regionOf(call))))
                    .findFirst();
        } catch (LinkageError | TypeNotPresentException refusedWhenItRuns) {
            return Optional.empty();
        }
    }

    private static boolean isTemplate(ClassCode.Member callee) {
        return TEMPLATES.contains(callee.owner());
    }

    /** Other than in the methods that leave the transaction. */
    private static boolean runsSaga(ReachableCode code, CodeRegion region) {
        List<Set<ClassCode.Member>> outside = region.calls().stream().filter(ListenerSagaCheck::leavesTransaction)
                .flatMap(call -> code.regionOf(call).bodies().stream()).map(ClassCode.Body::calls).toList();
        return region.bodies().stream().map(ClassCode.Body::calls).filter(calls -> !outside.contains(calls))
                .flatMap(Set::stream)
                .anyMatch(call -> call.owner().equals(Saga.class.getName()) && call.name().equals("run"));
    }

    private static boolean leavesTransaction(Call call) {
        return WritingCalls.annotations(call).contains(Async.class) || TransactionalMethods.suspends(call);
    }
}
