package io.holdfast.spring.internal.workflow;

import io.holdfast.fence.internal.ShardedConnections;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import java.lang.reflect.Proxy;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;
import org.apache.ibatis.exceptions.PersistenceException;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.executor.SimpleExecutor;
import org.apache.ibatis.executor.statement.StatementHandler;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.mapping.StatementType;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Plugin;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.reflection.MetaObject;
import org.apache.ibatis.reflection.SystemMetaObject;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ResultHandler;
import org.apache.ibatis.session.RowBounds;
import org.apache.ibatis.transaction.Transaction;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.transaction.SpringManagedTransaction;

/**
 * One query of MyBatis as it reaches the driver, after the plugins for pages and tenants. It is repeated in that form, because the application
 * may have changed its wrapper, page or thread-locals since, and a plugin would write to them. For one thread.
 */
@Intercepts({@Signature(type = StatementHandler.class, method = "parameterize", args = Statement.class),
        @Signature(type = StatementHandler.class, method = "query", args = {Statement.class, ResultHandler.class})})
final class SentQuery implements Interceptor {

    /** Set while the rows of a query are mapped. Its nested selects are part of its result. */
    private static final ThreadLocal<@Nullable SentQuery> OUTER = new ThreadLocal<>();

    private final boolean isRouted;
    private final StatementParameters parameters = new StatementParameters();

    SentQuery(boolean isRouted) {
        this.isRouted = isRouted;
    }

    @Override
    public @Nullable Object intercept(Invocation invocation) throws Throwable {
        Object[] arguments = invocation.getArgs();
        if (OUTER.get() != null) {
            return invocation.proceed();
        }
        if (invocation.getMethod().getName().equals("parameterize")) {
            if (arguments[0] instanceof PreparedStatement prepared
                    && mapped(invocation).getStatementType() == StatementType.PREPARED) {
                arguments[0] = parameters.recording(prepared);
            }
            return invocation.proceed();
        }
        Object result;
        OUTER.set(this);
        try {
            result = invocation.proceed();
        } finally {
            OUTER.remove();
        }
        if (result instanceof List<?> rows && arguments[1] == null) {
            watch(invocation, rows);
        }
        return result;
    }

    private void watch(Invocation query, List<?> rows) throws SQLException {
        RecordedSteps steps = RecordedSteps.current();
        MappedStatement statement = mapped(query);
        if (steps == null || QueriesBetweenSteps.isCached(statement)) {
            return;
        }
        MetaObject fields = fields(query.getTarget());
        Transaction transaction = ((Executor) fields.getValue("delegate.executor")).getTransaction();
        // Not that of the statement's configuration: MyBatis-Plus shares the statement of a count among configurations.
        DataSource database = transaction instanceof SpringManagedTransaction
                ? (DataSource) SystemMetaObject.forObject(transaction).getValue("dataSource")
                : null;
        boolean canRepeat = !isRouted && parameters.areRepeatable()
                && !ShardedConnections.countsReads(transaction.getConnection());
        StatementHandler handler = (StatementHandler) query.getTarget();
        RowBounds bounds = (RowBounds) fields.getValue("delegate.rowBounds");
        DecidingReads.current().watch(steps, statement.getId(), rows,
                canRepeat && database != null ? () -> repeat(database, statement, handler, bounds) : null);
    }

    private static MappedStatement mapped(Invocation invocation) {
        return (MappedStatement) fields(invocation.getTarget()).getValue("delegate.mappedStatement");
    }

    /** A statement handler has no getters for its statement and executor, and other plugins may have wrapped it. */
    private static MetaObject fields(Object handler) {
        return Proxy.isProxyClass(handler.getClass()) && Proxy.getInvocationHandler(handler) instanceof Plugin plugin
                ? fields(SystemMetaObject.forObject(plugin).getValue("target"))
                : SystemMetaObject.forObject(handler);
    }

    /** In the transaction of this thread. */
    private List<Object> repeat(DataSource database, MappedStatement statement, StatementHandler original,
            RowBounds bounds) {
        Configuration configuration = statement.getConfiguration();
        Executor executor = new SimpleExecutor(configuration, new SpringManagedTransaction(database));
        try (PreparedStatement query = executor.getTransaction().getConnection()
                .prepareStatement(original.getBoundSql().getSql())) {
            parameters.applyTo(query);
            query.execute();
            return configuration.newResultSetHandler(executor, statement, bounds,
                    original.getParameterHandler(), null, original.getBoundSql()).handleResultSets(query);
        } catch (SQLException e) {
            throw new PersistenceException("check " + DecidingReads.CODE + " cannot repeat " + statement.getId(), e);
        } finally {
            executor.close(false);
        }
    }
}
