package io.holdfast.spring.internal.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.core.InfrastructureProxy;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcOperations;
import org.springframework.jdbc.core.simple.AbstractJdbcCall;
import org.springframework.jdbc.core.simple.AbstractJdbcInsert;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.object.RdbmsOperation;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/** Makes a JDBC template apply {@link StatementChecks} and {@link UncommittedWrites} to its connections. */
public final class GuardedTemplates {

    private GuardedTemplates() {
    }

    /** Returns whether the value is a template that had no guard. */
    public static boolean guard(@Nullable Object value) {
        if (value == null || AopUtils.isAopProxy(value)) {
            return false;
        }
        if (value instanceof JdbcTemplate template) {
            DataSource database = template.getDataSource();
            if (database == null || database instanceof Guarded) {
                return false;
            }
            template.setDataSource(new Guarded(database));
            return true;
        }
        if (value instanceof NamedParameterJdbcOperations named) {
            return guard(named.getJdbcOperations());
        }
        if (value instanceof AbstractJdbcInsert insert) {
            return guard(insert.getJdbcTemplate());
        }
        if (value instanceof AbstractJdbcCall call) {
            return guard(call.getJdbcTemplate());
        }
        if (value instanceof RdbmsOperation operation) {
            return guard(operation.getJdbcTemplate());
        }
        if (value instanceof JdbcClient) {
            DirectFieldAccessor fields = new DirectFieldAccessor(value);
            return fields.isReadableProperty("namedParamOps") && guard(fields.getPropertyValue("namedParamOps"));
        }
        return false;
    }

    public static boolean isGuarded(JdbcTemplate template) {
        return template.getDataSource() instanceof Guarded;
    }

    /** Spring looks up the transaction of its target, so it is asked for a connection only if there is none. */
    private static final class Guarded extends DelegatingDataSource implements InfrastructureProxy {

        Guarded(DataSource database) {
            super(database);
        }

        /** Spring calls this before each statement of the template, to find a bound connection. */
        @Override
        public Object getWrappedObject() {
            Object database = TransactionSynchronizationUtils.unwrapResourceIfNecessary(obtainTargetDataSource());
            CheckedHolders.beforeUse(database);
            return database;
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection connection = UncommittedWrites.watched(super.getConnection());
            return StatementChecks.areNeeded()
                    ? SqlListener.on(connection, sql -> StatementChecks.run(sql, connection))
                    : connection;
        }
    }
}
