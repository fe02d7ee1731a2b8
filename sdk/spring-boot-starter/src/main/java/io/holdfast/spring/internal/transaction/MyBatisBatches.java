package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.listener.TransactionProgress;
import io.holdfast.spring.internal.settings.Library;
import java.util.List;
import org.apache.ibatis.exceptions.PersistenceException;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSession;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.MyBatisExceptionTranslator;
import org.mybatis.spring.SqlSessionHolder;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps the statements of MyBatis's batch executor with their branch or message. mybatis-spring flushes them once, before the commit: it drops
 * those of later callbacks, and ignores savepoints. Belongs to one transaction.
 */
public final class MyBatisBatches implements TransactionSynchronization {

    private boolean hasIgnoredSavepoint;

    private MyBatisBatches() {
    }

    /** Watches the transaction of this thread. */
    static void register() {
        if (Library.MYBATIS_SPRING.isPresent() && TransactionSynchronizationManager.isSynchronizationActive()
                && !isRegistered()) {
            TransactionSynchronizationManager.registerSynchronization(new MyBatisBatches());
        }
    }

    private static boolean isRegistered() {
        return TransactionSynchronizationManager.isSynchronizationActive() && TransactionSynchronizationManager
                .getSynchronizations().stream().anyMatch(MyBatisBatches.class::isInstance);
    }

    /** Runs the statements that the transaction of this thread has queued. */
    public static void runQueued() {
        if (Library.MYBATIS_SPRING.isPresent()) {
            Sessions.flush();
        }
    }

    /** Before a message is submitted. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void savepointRollback(Object savepoint) {
        hasIgnoredSavepoint |= !Sessions.batching().isEmpty();
    }

    @Override
    public void beforeCommit(boolean isReadOnly) {

        if (hasIgnoredSavepoint) {
            throw new IllegalStateException("the transaction of this branch or message has rolled back to a"
                    + " savepoint, which the MyBatis batch executor ignores. Use the simple executor with NESTED");
        }
    }

    /** Loaded only if MyBatis is present. */
    private static final class Sessions {

        static List<SqlSession> batching() {
            return TransactionSynchronizationManager.getResourceMap().values().stream()
                    .filter(SqlSessionHolder.class::isInstance).map(SqlSessionHolder.class::cast)
                    .filter(holder -> holder.getExecutorType() == ExecutorType.BATCH)
                    .map(SqlSessionHolder::getSqlSession).toList();
        }

        static void flush() {
            try {
                batching().forEach(BatchesOfCaller::flush);
            } catch (PersistenceException e) {
                // The translator of the session could take a second connection for its metadata.
                throw DataAccessUtils.translateIfNecessary(e,
                        new MyBatisExceptionTranslator(SQLExceptionSubclassTranslator::new, false));
            }
        }
    }

    /** Flushes a statement at once in a callback, and where it would have committed by itself without the fence. */
    @Intercepts(@Signature(type = Executor.class, method = "update", args = {MappedStatement.class, Object.class}))
    public static final class EarlyFlush implements Interceptor {

        @Override
        public @Nullable Object intercept(Invocation invocation) throws Throwable {
            Object result = invocation.proceed();
            if (Sessions.batching().isEmpty()) {
                return result;
            }
            if (isRegistered() && TransactionProgress.ofCurrentThread() != TransactionProgress.RUNNING
                    || CalledTransactions.isBetweenCalls()) {
                runQueued();
            }
            return result;
        }
    }

}
