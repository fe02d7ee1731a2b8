package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jdbc.SqlListener;
import io.holdfast.spring.internal.jdbc.StatementChecks;
import io.holdfast.spring.internal.jdbc.WritingFunctions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.SmartDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
/**
 * Applies {@link BodyWrites} to the other data sources of a body that has a database transaction open. Their connections commit each
 * statement. Spring would bind them on first use, so this class binds checked ones in advance. For the thread of the transaction.
 */
final class OtherConnections implements TransactionSynchronization {

    private final Map<DataSource, OnDemand> bound = new LinkedHashMap<>();
    private boolean isCompleting;

    private OtherConnections() {
    }

    static OtherConnections check(DatabaseTransaction transaction, List<DataSource> databases) {
        TransactionSynchronizationManager.getResourceMap().forEach((key, resource) -> {
            if (resource instanceof ConnectionHolder other && !other.equals(transaction.holder())
                    && other.getConnectionHandle() != null
                    && !(key instanceof SmartDataSource)) {
                Connection connection = other.getConnection();
                BoundConnections.listen(other, sql -> beforeStatement(sql, connection));
            }
        });
        OtherConnections others = new OtherConnections();
        for (DataSource database : databases) {
            if (!(database instanceof SmartDataSource || database instanceof TransactionAwareDataSourceProxy
                    || database instanceof ScopedObject
                    || transaction.isOn(database) || TransactionSynchronizationManager.hasResource(database))) {
                OnDemand connection = new OnDemand(database);
                TransactionSynchronizationManager.bindResource(database, connection.holder);
                others.bound.put(database, connection);
            }
        }
        TransactionSynchronizationManager.registerSynchronization(others);
        return others;
    }

    private static void beforeStatement(String sql, Connection connection) {
        if (LocalTry.isJoining() && WritingFunctions.mayChangeData(sql, connection)) {
            throw OtherDatabases.refusal();
        }
        StatementChecks.run(sql, connection);
    }

    @Override
    public int getOrder() {
        return DataSourceUtils.CONNECTION_SYNCHRONIZATION_ORDER;
    }

    @Override
    public void suspend() {
        if (isCompleting) {
            return;
        }
        bound.forEach((database, connection) -> {
            TransactionSynchronizationManager.unbindResourceIfPossible(database);
            if (!connection.holder.isOpen()) {
                connection.close();
            }
        });
    }

    @Override
    public void resume() {
        if (isCompleting) {
            return;
        }
        bound.forEach(
                (database, connection) -> TransactionSynchronizationManager.bindResource(database, connection.holder));
    }

    @Override
    public void beforeCompletion() {
        suspend();
        isCompleting = true;
    }

    @Override
    public void afterCompletion(int status) {
        bound.values().forEach(OnDemand::close);
        bound.clear();
    }

    private static final class OnDemand implements ConnectionHandle {

        final ConnectionHolder holder = new ConnectionHolder(this);
        private final DataSource database;
        private @Nullable Connection opened;

        OnDemand(DataSource database) {
            this.database = database;
            // A transaction on that database then takes its own connection.
            holder.setSynchronizedWithTransaction(true);
        }

        @Override
        public Connection getConnection() {
            try {
                if (opened == null) {
                    Connection connection = database.getConnection();
                    opened = SqlListener.on(connection, sql -> beforeStatement(sql, connection));
                }
                return opened;
            } catch (SQLException e) {
                throw new CannotGetJdbcConnectionException("Cannot obtain a JDBC connection", e);
            }
        }

        void close() {
            JdbcUtils.closeConnection(opened);
            opened = null;
        }
    }
}
