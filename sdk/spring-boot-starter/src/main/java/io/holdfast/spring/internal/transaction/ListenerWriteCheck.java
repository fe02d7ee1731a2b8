package io.holdfast.spring.internal.transaction;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.Saga;
import io.holdfast.client.Tcc;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.TransactionalMethods;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.Library;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Check T17 for the write that {@link ListenerStatements} would refuse: a listener that queries writes both before and after it waits for a global
 * transaction. Spring would only log that refusal, so this fails the publisher. Thread-safe.
 */
final class ListenerWriteCheck {

    private final Supplier<Optional<Call>> lateWrite;

    ListenerWriteCheck(ConfigurableListableBeanFactory beans, String beanName, Method listener) {
        lateWrite = SingletonSupplier.of(() -> CheckSwitches.isOn(beans, ListenerSagaCheck.CODE)
                ? find(beans, AdviceChain.singletonTarget(beans.getBean(beanName)), listener)
                : Optional.<Call>empty());
    }

    /** Only under a JDBC manager do the statements of a listener share a transaction. */
    void onEvent() {
        if (!Library.JDBC.isPresent() || ClientRuntime.operation() != null || lateWrite.get().isEmpty()
                || BoundConnections.ofJdbcManagers().findAny().isEmpty()) {
            return;
        }
        Call write = lateWrite.get().orElseThrow();
        throw new IllegalStateException("[holdfast " + ListenerSagaCheck.CODE + "] a listener of this event runs a"
                + " query, and writes before it waits for a global transaction. That releases its locks, and "
                + write.path()
                + " then writes with " + WritingCalls.name(write)
                + ". Use start() for a Saga, make that call last, write"
                + " with @Transactional(propagation = REQUIRES_NEW), or make the listener @Async");
    }

    private static Optional<Call> find(ConfigurableListableBeanFactory beans, Object bean, Method listener) {
        Class<?> type = ClassUtils.getUserClass(bean);
        if (TransactionalMethods.hasTransaction(listener, type)
                || AnnotatedElementUtils.hasAnnotation(type, Async.class)
                || AnnotatedElementUtils.hasAnnotation(listener, Async.class)
                || AnnotatedElementUtils.hasAnnotation(listener, GlobalTransaction.class)) {
            return Optional.empty();
        }
        try {
            boolean hasWritten = false;
            boolean hasQueried = false;
            boolean hasLostLocks = false;
            for (Call call : new ReachableCode(beans, bean).inOrder(listener, ListenerWriteCheck::hasOwnTransaction)) {
                boolean writes = WritingCalls.includes(call);
                if (writes && hasLostLocks && hasQueried) {
                    return Optional.of(call);
                }
                hasWritten |= writes;
                hasQueried |= WritingCalls.isQuery(call);
                hasLostLocks |= hasWritten && waits(call);
            }
            return Optional.empty();
        } catch (LinkageError | TypeNotPresentException refusedWhenItRuns) {
            return Optional.empty();
        }
    }

    private static boolean waits(Call call) {
        return (call.type() == Saga.class || call.type() == Tcc.class) && call.methodName().matches("run|call")
                || WritingCalls.annotations(call).contains(GlobalTransaction.class);
    }

    private static boolean hasOwnTransaction(Call call) {
        return waits(call) || TransactionalMethods.leavesTransaction(call)
                || WritingCalls.annotations(call).contains(Async.class);
    }
}
