package io.holdfast.spring.internal.workflow;

import io.holdfast.fence.internal.workflow.RecordedSteps;
import java.util.List;
import org.apache.ibatis.cache.CacheKey;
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
import org.jspecify.annotations.Nullable;

/**
 * Check P17 for MyBatis: watches the queries that a workflow runs between its steps. A mapper with a cache may send none, so its results are
 * only recorded.
 *
 * @param isRouted whether a query may have gone to another database than that of a step
 */
@Intercepts({@Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
        RowBounds.class, ResultHandler.class}),
        @Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
                RowBounds.class, ResultHandler.class, CacheKey.class, BoundSql.class})})
public record QueriesBetweenSteps(boolean isRouted) implements Interceptor {

    @Override
    public Object plugin(Object target) {
        if (!RecordedSteps.isBetweenSteps() || !DecidingReads.current().isOn()) {
            return target;
        }
        return Plugin.wrap(target, target instanceof StatementHandler ? new SentQuery(isRouted) : this);
    }

    @Override
    public @Nullable Object intercept(Invocation invocation) throws Throwable {
        Object result = invocation.proceed();
        RecordedSteps steps = RecordedSteps.current();
        MappedStatement statement = (MappedStatement) invocation.getArgs()[0];
        if (steps != null && isCached(statement) && result instanceof List<?> rows && invocation.getArgs()[3] == null) {
            DecidingReads.current().watch(steps, statement.getId(), rows, null);
        }
        return result;
    }

    static boolean isCached(MappedStatement statement) {
        return statement.getConfiguration().isCacheEnabled() && statement.getCache() != null && statement.isUseCache();
    }
}
