package io.holdfast.fence;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Finds a transaction without a fence row whose commit would silently roll back, as PostgreSQL's does after a caught error. For Holdfast's own
 * modules.
 */
public final class AbortedTransactions {

    private AbortedTransactions() {
    }

    /** @throws IllegalStateException if it would */
    public static void refuse(Connection transaction, BranchCall call) {
        try {
            if (!transaction.getMetaData().getDatabaseProductName().equals("PostgreSQL")) {
                return;
            }
            for (Connection physical : ShardedConnections.physical(transaction, call)) {
                try (Statement statement = physical.createStatement()) {
                    statement.execute("select 1");
                }
            }
        } catch (IllegalStateException e) {
            // An unknown version of ShardingSphere cannot be inspected, and this fence is its way out.
            if (!(e.getCause() instanceof ReflectiveOperationException)) {
                throw e;
            }
        } catch (SQLException e) {
            throw new IllegalStateException("a transaction of " + call + " cannot commit. After an SQL error PostgreSQL"
                    + " rolls all of it back: let the exception propagate, or avoid it with \"on conflict\"", e);
        }
    }
}
