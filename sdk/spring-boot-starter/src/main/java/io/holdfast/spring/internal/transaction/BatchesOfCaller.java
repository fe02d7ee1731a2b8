package io.holdfast.spring.internal.transaction;

import java.lang.reflect.InvocationTargetException;
import java.util.Objects;
import java.util.Optional;
import org.apache.ibatis.cache.CacheKey;
import org.apache.ibatis.executor.BatchExecutor;
import org.apache.ibatis.executor.BatchExecutorException;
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
/** Tells a database transaction that any MyBatis session queues statements in it, or has lost them in a failed flush. */
@Intercepts({@Signature(type = Executor.class, method = "update", args = {MappedStatement.class, Object.class}),
        @Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
                RowBounds.class, ResultHandler.class}),
        @Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
                RowBounds.class, ResultHandler.class, CacheKey.class, BoundSql.class}),
        @Signature(type = Executor.class, method = "queryCursor", args = {MappedStatement.class, Object.class,
                RowBounds.class}),
        @Signature(type = Executor.class, method = "flushStatements", args = {}),
        @Signature(type = Executor.class, method = "commit", args = boolean.class)})
public final class BatchesOfCaller implements Interceptor {

    @Override
    public @Nullable Object intercept(Invocation invocation) throws Throwable {
        try {
            Object result = invocation.proceed();
            if (Objects.equals(result, BatchExecutor.BATCH_UPDATE_RETURN_VALUE)) {
                Optional.ofNullable(DatabaseTransaction.current()).ifPresent(transaction -> transaction.orm().wrote());
            }
            return result;
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof BatchExecutorException failure) {
                Optional.ofNullable(DatabaseTransaction.current())
                        .ifPresent(transaction -> transaction.orm().batchFailed(failure));
            }
            throw e;
        }
    }
}
