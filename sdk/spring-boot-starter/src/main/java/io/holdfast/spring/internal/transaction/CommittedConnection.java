package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.fence.internal.routing.FixedDataSources;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jpa.OpenSessions;
import io.holdfast.spring.internal.settings.Library;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The connection of a committed transaction, which Spring keeps until its listeners have returned. Listeners that wait for a second one, or
 * for local branches, would exhaust the pool. So it is returned first, and acquired again if a later statement needs it. For its thread.
 */
public final class CommittedConnection {

    private static final ThreadLocal<@Nullable CommittedConnection> CURRENT = new ThreadLocal<>();
    private static final String RESTORES_AUTO_COMMIT = "mustRestoreAutoCommit";

    private final @Nullable CommittedConnection outer = CURRENT.get();
    private final DefaultTransactionStatus status;
    private final DataSource database;
    private final ConnectionHolder holder;
    /** A higher count means that the listener is reading a result. */
    private final int idleReferences;

    private CommittedConnection(DefaultTransactionStatus status, DataSource database, ConnectionHolder holder) {
        this.status = status;
        this.database = database;
        this.holder = holder;
        this.idleReferences = BoundConnections.references(holder);
    }

    /** Called before the listeners. */
    static void begin(DefaultTransactionStatus status, DataSource database, ConnectionHolder holder) {
        CURRENT.set(new CommittedConnection(status, database, holder));
    }

    static void end(TransactionExecution ended) {
        CommittedConnection current = CURRENT.get();
        if (current != null && current.status.equals(ended)) {
            CURRENT.set(current.outer);
        }
    }

    /** Has no effect outside such a listener, or if other code may be using the connection. */
    public static void release() {
        CommittedConnection current = CURRENT.get();
        if (current != null && !CurrentScope.isActive() && !TransactionSynchronizationManager.isSynchronizationActive()
                && current.holder.equals(TransactionSynchronizationManager.getResource(current.database))
                && BoundConnections.references(current.holder) <= current.idleReferences) {
            try {
                current.returnToPool();
            } catch (SQLException e) {
                throw new UncategorizedSQLException("Cannot release the connection of the committed transaction", null,
                        e);
            }
        }
    }

    /** A router might select another database for the next connection. */
    private void returnToPool() throws SQLException {
        if (!FixedDataSources.isFixed(database)
                || !(status.getTransaction() instanceof JdbcTransactionObjectSupport transaction)) {
            return;
        }
        DirectFieldAccessor fields = new DirectFieldAccessor(transaction);
        if (!fields.isReadableProperty(RESTORES_AUTO_COMMIT)) {
            if (Library.HIBERNATE.isPresent()) {
                OpenSessions.giveBackIdleConnections();
                BoundConnections.forget(holder);
            }
        } else if (Boolean.TRUE.equals(fields.getPropertyValue(RESTORES_AUTO_COMMIT))) {
            replaceWithLazyConnection(transaction);
        }
    }

    /** Does what the JDBC manager would do later, which also commits the writes of listeners. */
    private void replaceWithLazyConnection(JdbcTransactionObjectSupport transaction) throws SQLException {
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy();
        lazy.setTargetDataSource(database);
        // Otherwise it would acquire a connection to find them out.
        lazy.setDefaultAutoCommit(true);
        lazy.setDefaultTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        Connection replacement = lazy.getConnection();
        replacement.setAutoCommit(false);
        try (Connection connection = holder.getConnection()) {
            BoundConnections.replacePermanently(holder, replacement);
            connection.setAutoCommit(true);
            DataSourceUtils.resetConnectionAfterTransaction(connection, transaction.getPreviousIsolationLevel(), false);
        }
    }
}
