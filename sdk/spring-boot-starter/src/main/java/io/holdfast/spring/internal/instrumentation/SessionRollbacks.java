package io.holdfast.spring.internal.instrumentation;

import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.listener.TransactionProgress;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.SqlSession;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.transaction.SpringManagedTransaction;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Fails an operation that continues after {@code SqlSession.rollback()}, which MyBatis ignores in a transaction of Spring. */
@Intercepts(@Signature(type = Executor.class, method = "rollback", args = boolean.class))
final class SessionRollbacks implements Interceptor {

    @Override
    public Object plugin(Object target) {
        return CurrentScope.isActive() ? Interceptor.super.plugin(target) : target;
    }

    @Override
    public @Nullable Object intercept(Invocation invocation) throws Throwable {
        boolean hasWritten = (Boolean) invocation.getArgs()[0];
        if (hasWritten && TransactionSynchronizationManager.isActualTransactionActive()
                && ((Executor) invocation.getTarget()).getTransaction() instanceof SpringManagedTransaction
                && isCalledByApplication()) {
            if (TransactionProgress.ofCurrentThread() != TransactionProgress.RUNNING) {
                // No later check follows a listener.
                refuse();
            }
            CurrentScope.checkAtEnd(SessionRollbacks::refuse);
        }
        return invocation.proceed();
    }

    private static void refuse() {
        throw new IllegalStateException("the method continued after SqlSession.rollback(), which has no effect in a"
                + " Spring-managed transaction. Let the exception propagate, or use propagation NESTED instead of"
                + " that call");
    }

    /** A library, such as the batch helper of MyBatis-Plus, rethrows the failure. */
    private static boolean isCalledByApplication() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.<Class<?>>map(StackWalker.StackFrame::getDeclaringClass)
                        .dropWhile(type -> !SqlSession.class.isAssignableFrom(type))
                        .dropWhile(SqlSession.class::isAssignableFrom).findFirst())
                .filter(caller -> !ReachableCode.isLibrary(caller)).isPresent();
    }
}
