package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.internal.AbortedTransactions;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import java.sql.Connection;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Rolls back a JDBC transaction whose commit has failed. Spring does not if a listener has thrown a {@code TransactionException} or a checked exception, and then
 * commits the writes by restoring auto-commit mode. Belongs to one transaction.
 */
final class FailedCommits implements TransactionSynchronization {

    private static final Logger LOG = LoggerFactory.getLogger(FailedCommits.class);

    private final ConnectionHolder holder;
    private final Connection connection;
    private boolean isArmed;

    private FailedCommits(ConnectionHolder holder) {
        this.holder = holder;
        this.connection = holder.getConnection();
    }

    /** Called when a {@code DataSourceTransactionManager} has begun a transaction. It has no effect until {@link #arm}. */
    static void register(ConnectionHolder holder) {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new FailedCommits(holder));
        }
    }

    /** The transaction of this thread belongs to an operation, or sends a message. */
    static void arm() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.getSynchronizations().stream().filter(FailedCommits.class::isInstance)
                    .forEach(callback -> ((FailedCommits) callback).isArmed = true);
        }
    }

    /** Before other callbacks can use the connection. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** After a checked exception, as Kotlin and Lombok throw them, Spring calls no further callback. */
    @Override
    public void beforeCommit(boolean isReadOnly) {
        if (isArmed && ApplicationCallbacks.hasAnyBeforeCommit()) {
            holder.requested();
            BoundConnections.replace(holder, AbortedTransactions.withoutImplicitCommit(holder.getConnection()));
        }
    }

    @Override
    public void afterCompletion(int status) {
        try {
            if (isArmed && status != STATUS_COMMITTED && !connection.isClosed() && !connection.getAutoCommit()) {
                connection.rollback();
            }
        } catch (SQLException e) {
            LOG.debug("Lost the connection of a failed transaction", e);
        }
    }
}
