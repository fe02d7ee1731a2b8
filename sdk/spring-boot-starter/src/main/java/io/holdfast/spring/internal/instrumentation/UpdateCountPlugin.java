package io.holdfast.spring.internal.instrumentation;

import io.holdfast.spring.internal.transaction.RolledBackConflicts;
import io.holdfast.spring.internal.transaction.VersionConflicts;
import io.holdfast.spring.internal.transaction.VersionedUpdate;
import java.sql.SQLException;
import java.util.List;
import org.apache.ibatis.cache.CacheKey;
import org.apache.ibatis.executor.BatchExecutor;
import org.apache.ibatis.executor.BatchResult;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.BoundSql;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.ResultHandler;
import org.apache.ibatis.session.RowBounds;
import org.jspecify.annotations.Nullable;

/** Reports the update counts of MyBatis to the {@link VersionConflicts} of their thread. */
@Intercepts({@Signature(type = Executor.class, method = "update", args = {MappedStatement.class, Object.class}),
        @Signature(type = Executor.class, method = "flushStatements", args = {}),
        @Signature(type = Executor.class, method = "queryCursor", args = {MappedStatement.class, Object.class,
                RowBounds.class}),
        @Signature(type = Executor.class, method = "commit", args = boolean.class),
        @Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
                RowBounds.class, ResultHandler.class}),
        @Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
                RowBounds.class, ResultHandler.class, CacheKey.class, BoundSql.class})})
final class UpdateCountPlugin implements Interceptor {

    @Override
    public @Nullable Object intercept(Invocation invocation) throws Throwable {
        String method = invocation.getMethod().getName();
        if (method.equals("update")) {
            return update(invocation);
        }
        VersionConflicts conflicts = VersionConflicts.current();
        if (conflicts == null) {
            return invocation.proceed();
        }
        conflicts.flushing(invocation.getTarget());
        if (method.startsWith("query")) {
            conflicts.queried();
        }
        if (!conflicts.hasBatched()) {
            return invocation.proceed();
        }
        // A query or commit would flush a batch itself, and discard its counts.
        List<BatchResult> batches = flush((Executor) invocation.getTarget(), conflicts);
        return method.equals("flushStatements") ? batches : invocation.proceed();
    }

    private static int update(Invocation invocation) throws ReflectiveOperationException {
        VersionedUpdate update = new VersionedUpdate(invocation.getArgs()[1]);
        Object entity = update.entity();
        Object version = entity == null ? null : VersionedUpdate.versionOf(entity);
        Object beforeRetry = entity == null || version == null ? null : RolledBackConflicts.take(entity);
        int rows = (Integer) invocation.proceed();
        VersionConflicts conflicts = rows > 0 && beforeRetry == null
                ? VersionConflicts.current()
                : VersionConflicts.currentOrNew();
        if (conflicts == null) {
            return rows;
        }
        boolean isQueued = rows == BatchExecutor.BATCH_UPDATE_RETURN_VALUE;
        if (isQueued) {
            conflicts.queued(invocation.getTarget());
        }
        String statement = ((MappedStatement) invocation.getArgs()[0]).getId();
        if (entity == null) {
            if (isQueued && update.hasVersionInWrapper()) {
                conflicts.queuedByWrapper(update, statement);
            } else if (rows == 0 && update.hasVersionInWrapper()) {
                conflicts.missedWithoutEntity(statement);
            }
            return rows;
        }
        Object condition = version == null ? null : versionInCondition(update, entity, version, invocation);
        if (beforeRetry != null && !beforeRetry.equals(condition == null ? version : condition)) {
            conflicts.markStale(entity, beforeRetry);
        }
        if (update.hasWrapper() && condition != null && isQueued) {
            conflicts.queuedByWrapper(update, statement);
        } else if (update.hasWrapper() && condition != null) {
            conflicts.countedByWrapper(entity, condition, rows);
        }
        conflicts.counted(update, rows, true);
        return rows;
    }

    /**
     * The version that the plugin of MyBatis-Plus has added to the conditions; null for none.
     *
     * @param before that of the entity when this plugin was called
     */
    private static @Nullable Object versionInCondition(VersionedUpdate update, Object entity, Object before,
            Invocation invocation) {
        if (!before.equals(VersionedUpdate.versionOf(entity))) {
            return before;
        }
        if (!update.hasWrapper()) {
            return update.originalVersion();
        }
        MappedStatement statement = (MappedStatement) invocation.getArgs()[0];
        // An application that adds that plugin after start-up puts it around this one.
        return statement.getId().endsWith(".update") && VersionedUpdate.isLockerAmong(statement.getConfiguration()
                .getInterceptors().stream().dropWhile(plugin -> !(plugin instanceof UpdateCountPlugin)))
                        ? update.lastValueOfWrapper()
                        : null;
    }

    private static List<BatchResult> flush(Executor executor, VersionConflicts conflicts) throws SQLException {
        List<BatchResult> batches = executor.flushStatements();
        for (BatchResult batch : batches) {
            int[] counts = batch.getUpdateCounts();
            for (int i = 0; i < Math.min(counts.length, batch.getParameterObjects().size()); i++) {
                conflicts.countedInBatch(new VersionedUpdate(batch.getParameterObjects().get(i)), counts[i]);
            }
        }
        return batches;
    }
}
