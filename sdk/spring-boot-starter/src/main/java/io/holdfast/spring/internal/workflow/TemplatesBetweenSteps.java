package io.holdfast.spring.internal.workflow;

import io.holdfast.fence.internal.ShardedConnections;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import io.holdfast.spring.internal.analysis.QueryResult;
import io.holdfast.spring.internal.jdbc.TargetRouter;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ResultSetExtractor;
import org.springframework.jdbc.core.SqlProvider;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.util.ReflectionUtils;

/** Check P17 for a {@code JdbcTemplate}, and the clients on top of it: watches the queries that a workflow runs between its steps. */
public record TemplatesBetweenSteps(DataSource database) implements MethodInterceptor {

    /** The other queries return no rows, or a cursor. */
    public static final List<String> QUERIES = List.of("query", "queryForList", "queryForMap", "queryForObject");

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object result = call.proceed();
        RecordedSteps steps = RecordedSteps.isBetweenSteps() ? RecordedSteps.current() : null;
        Method method = call.getMethod();
        if (steps != null && DecidingReads.current().isOn() && method.getReturnType() != void.class) {
            Supplier<List<?>> again = () -> QueryResult
                    .rowsOf(ReflectionUtils.invokeMethod(method, call.getThis(), call.getArguments()));
            DecidingReads.current().watch(steps, name(call), QueryResult.rowsOf(result),
                    isRepeatable(method) ? again : null);
        }
        return result;
    }

    private static String name(MethodInvocation call) {
        Object query = call.getArguments()[0];
        String sql = query instanceof SqlProvider provider
                ? provider.getSql()
                : query instanceof String text ? text : null;
        return sql == null ? "JdbcTemplate." + call.getMethod().getName() : "\"" + sql + "\"";
    }

    /** An extractor often fills a collection of its caller. */
    private boolean isRepeatable(Method query) throws SQLException {
        if (Stream.of(query.getParameterTypes()).anyMatch(ResultSetExtractor.class::equals)
                || TargetRouter.of(database) != null) {
            return false;
        }
        return !ShardedConnections.arePossible() || !countsReads();
    }

    private boolean countsReads() throws SQLException {
        Connection connection = DataSourceUtils.getConnection(database);
        try {
            return ShardedConnections.countsReads(connection);
        } finally {
            DataSourceUtils.releaseConnection(connection, database);
        }
    }
}
