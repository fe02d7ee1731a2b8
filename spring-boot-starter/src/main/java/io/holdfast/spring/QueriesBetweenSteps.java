package io.holdfast.spring;

import io.holdfast.fence.RecordedSteps;
import io.holdfast.fence.ShardedConnections;
import java.util.List;
import org.apache.ibatis.cache.CacheKey;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.BoundSql;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.ResultHandler;
import org.apache.ibatis.session.RowBounds;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.SqlSessionUtils;

/**
 * Check P17 for MyBatis: watches the queries that a workflow runs between its steps.
 *
 * @param isRouted whether a query may have gone to another database than that of a step
 */
@Intercepts({@Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
        RowBounds.class, ResultHandler.class}),
        @Signature(type = Executor.class, method = "query", args = {MappedStatement.class, Object.class,
                RowBounds.class, ResultHandler.class, CacheKey.class, BoundSql.class})})
record QueriesBetweenSteps(SqlSessionFactory sessions, boolean isRouted) implements Interceptor {

    @Override
    public Object plugin(Object target) {
        return RecordedSteps.isBetweenSteps() && DecidingReads.current().isOn()
                ? Interceptor.super.plugin(target)
                : target;
    }

    @Override
    public @Nullable Object intercept(Invocation invocation) throws Throwable {
        Object result = invocation.proceed();
        RecordedSteps steps = RecordedSteps.current();
        Object[] arguments = invocation.getArgs();
        if (steps != null && result instanceof List<?> rows && arguments[3] == null) {
            String statement = ((MappedStatement) arguments[0]).getId();
            boolean canRepeat = !isRouted && isRepeatable(arguments) && !ShardedConnections
                    .countsReads(((Executor) invocation.getTarget()).getTransaction().getConnection());
            DecidingReads.current().watch(steps, statement, rows,
                    canRepeat ? () -> query(statement, arguments[1], (RowBounds) arguments[2]) : null);
        }
        return result;
    }

    /** An outer plugin, such as PageHelper, may have derived another statement. */
    private boolean isRepeatable(Object[] arguments) {
        MappedStatement statement = (MappedStatement) arguments[0];
        return sessions.getConfiguration().hasStatement(statement.getId(), false)
                && (!(arguments[arguments.length - 1] instanceof BoundSql sent)
                        || sent.getSql().equals(statement.getBoundSql(arguments[1]).getSql()));
    }

    private List<Object> query(String statement, @Nullable Object parameter, RowBounds bounds) {
        SqlSession session = SqlSessionUtils.getSqlSession(sessions);
        try {
            return session.selectList(statement, parameter, bounds);
        } finally {
            SqlSessionUtils.closeSqlSession(session, sessions);
        }
    }
}
