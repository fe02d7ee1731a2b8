package io.holdfast.spring.internal.transaction;

import java.sql.Connection;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Commits what the after-commit listeners of an operation write on its connection. Only a pool with auto-commit would do so itself. */
record ListenerWrites(Connection connection) implements TransactionSynchronization {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerWrites.class);

    /** Called when the operation has returned. A callback before the commit may still add listeners, which this has to follow. */
    static void register(Connection connection) {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean isReadOnly) {
                    if (ApplicationCallbacks.firstAfterCommit() != null) {
                        TransactionSynchronizationManager.registerSynchronization(new ListenerWrites(connection));
                    }
                }
            });
        }
    }

    @Override
    public void afterCompletion(int status) {
        try {
            if (status == STATUS_COMMITTED && !connection.getAutoCommit()) {
                connection.commit();
            }
        } catch (SQLException e) {
            LOG.error("Writes made by a listener after the operation committed were lost", e);
        }
    }
}
