package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.caller.Refusals;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.ibatis.cache.CacheKey;
import org.apache.ibatis.executor.BatchExecutor;
import org.apache.ibatis.executor.BatchResult;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.executor.statement.StatementHandler;
import org.apache.ibatis.mapping.BoundSql;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Plugin;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.ResultHandler;
import org.apache.ibatis.session.RowBounds;
import org.apache.ibatis.session.SqlSession;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Follows one MyBatis session. It tells the database transaction about queued and lost statements, outdates the cache after a rollback to a
 * savepoint, and keeps the results of Holdfast's flushes for the application's next one.
 */
@Intercepts({@Signature(type = Executor.class, method = "update", args = {MappedStatement.class, Object.class}),
        @Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
                RowBounds.class, ResultHandler.class}),
        @Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
                RowBounds.class, ResultHandler.class, CacheKey.class, BoundSql.class}),
        @Signature(type = Executor.class, method = "queryCursor", args = {MappedStatement.class, Object.class,
                RowBounds.class}),
        @Signature(type = Executor.class, method = "flushStatements", args = {}),
        @Signature(type = Executor.class, method = "rollback", args = boolean.class),
        @Signature(type = Executor.class, method = "commit", args = boolean.class)})
public final class BatchesOfCaller implements Interceptor {

    private static final ThreadLocal<Boolean> IS_OWN_FLUSH = ThreadLocal.withInitial(() -> false);

    private static final ThreadLocal<Long> UPDATES = ThreadLocal.withInitial(() -> 0L);
    /** Reveals lazy loads, which bypass the plugins of an executor. */
    private static final ThreadLocal<Long> STATEMENTS = ThreadLocal.withInitial(() -> 0L);

    private final List<BatchResult> retained = new ArrayList<>(0);
    private boolean hasQueued;
    private long statementsSeen;
    private boolean isUpdating;
    /** Whether a query may have discarded the retained results. That depends on caches and on the order of nested calls. */
    private boolean mayBeDiscarded;
    private long savepointRollbacks = OrmState.rollbacksOfThread();

    static long updatesOfThread() {
        return UPDATES.get();
    }

    static void flush(SqlSession session) {
        IS_OWN_FLUSH.set(true);
        try {
            session.flushStatements();

        } finally {
            IS_OWN_FLUSH.set(false);
        }
    }

    @Override
    public Object plugin(Object target) {
        if (target instanceof StatementHandler) {
            STATEMENTS.set(STATEMENTS.get() + 1);
        }
        if (target instanceof Executor && TransactionSynchronizationManager.isSynchronizationActive()) {
            ExecutorInternals.replaceSessionCaches(target, SessionCache::new);
        }
        return target instanceof Executor ? Plugin.wrap(target, new BatchesOfCaller()) : target;
    }

    private @Nullable Object proceed(Invocation invocation) throws InvocationTargetException, IllegalAccessException {
        if (savepointRollbacks != OrmState.rollbacksOfThread()) {
            savepointRollbacks = OrmState.rollbacksOfThread();
            SessionCache.outdate(((Executor) invocation.getTarget())::clearLocalCache);
        }
        String method = invocation.getMethod().getName();
        mayBeDiscarded = !retained.isEmpty() && (mayBeDiscarded || !isUpdating && STATEMENTS.get() != statementsSeen);
        isUpdating = method.equals("update");
        if (isUpdating) {
            UPDATES.set(UPDATES.get() + 1);
        }
        Object result;
        try {
            result = invocation.proceed();
        } finally {
            isUpdating = false;
            statementsSeen = STATEMENTS.get();
            mayBeDiscarded |= method.startsWith("query");
        }
        if (method.equals("update") || method.startsWith("query")) {
            return SessionCache.original(result);
        }
        hasQueued = false;
        if (method.equals("flushStatements")) {
            ((List<?>) result).forEach(one -> retain((BatchResult) one));
            if (IS_OWN_FLUSH.get()) {
                return result;
            }
            DatabaseTransaction transaction = DatabaseTransaction.current();
            if (mayBeDiscarded && transaction != null && transaction.decides()) {
                throw Refusals.lasting(new IllegalStateException(
                        "the results of this MyBatis batch are unknown: a branch call has flushed a part of it, and a"
                                + " query or another session has followed. Flush the batch before calling the branch"));
            }
            result = new ArrayList<>(retained);
        }
        retained.clear();
        return result;
    }

    /** MyBatis has one result for consecutive executions of a statement. */
    private void retain(BatchResult next) {
        BatchResult last = retained.isEmpty() ? null : retained.get(retained.size() - 1);
        if (last == null || !last.getSql().equals(next.getSql())
                || !last.getMappedStatement().equals(next.getMappedStatement())) {
            retained.add(next);
            return;
        }
        next.getParameterObjects().forEach(last::addParameterObject);
        last.setUpdateCounts(
                IntStream.concat(IntStream.of(last.getUpdateCounts()), IntStream.of(next.getUpdateCounts())).toArray());
    }

    @Override
    public @Nullable Object intercept(Invocation invocation) throws Throwable {
        boolean flushes = hasQueued && !invocation.getMethod().getName().equals("update");

        try {
            Object result = proceed(invocation);
            if (Objects.equals(result, BatchExecutor.BATCH_UPDATE_RETURN_VALUE)) {
                hasQueued = true;
                Optional.ofNullable(DatabaseTransaction.current()).ifPresent(transaction -> transaction.orm().wrote());
            }
            return result;
        } catch (InvocationTargetException e) {
            if (flushes || IS_OWN_FLUSH.get()) {
                Throwable failure = e.getTargetException();
                Optional.ofNullable(DatabaseTransaction.current())
                        .ifPresent(transaction -> transaction.orm().batchFailed(failure));
            }
            throw e;
        }
    }
}
