package io.holdfast.fence.internal;

import io.holdfast.fence.BranchCall;
import io.holdfast.fence.RollbackRequiredException;
import io.holdfast.fence.Transactions;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that a database transaction has survived a business method. A successful commit does not prove that: PostgreSQL turns the commit
 * of an aborted transaction into a rollback, and MariaDB starts a new transaction after a deadlock.
 * <p>
 * A fence therefore writes the state {@code running} before the method, and replaces it with the last statement of the transaction. That
 * statement fails in an aborted transaction, and finds no such row after a rollback. If the method has committed early and then failed, the
 * row stays {@code running}, so the partial work never counts as a completed operation. {@link WatchedTransaction} saves the second
 * write where none of this can have happened.
 */
public final class CommitVerification {

    /** Replaces the state {@code running}. */
    public interface Completion {

        /** @return false if no row has that state */
        boolean complete(Connection connection) throws SQLException;
    }

    private CommitVerification() {
    }

    /** Makes the completion the last statement of the open transaction. */
    public static void beforeCommit(Transactions transactions, Connection connection, BranchCall call,
            Completion completion)
            throws SQLException {
        transactions.beforeCommit(() -> verify(connection, call, completion));
    }

    /** @throws RollbackRequiredException if the transaction has not survived */
    public static void verify(Connection connection, BranchCall call, Completion completion) throws SQLException {
        try {
            if (!completion.complete(connection)) {
                throw ended(call, null);
            }
            ShardedConnections.requireAtomic(connection, ShardedConnections.subject(call));
        } catch (SQLException e) {
            if (SqlErrors.isAborted(e)) {
                throw new SQLException("the method of " + call + " caught an SQL error and continued, but PostgreSQL"
                        + " has aborted the whole transaction. Let the exception propagate, avoid it with"
                        + " \"on conflict\", or run the statement in a JDBC savepoint",
                        e.getSQLState(), e);
            }
            throw e;
        }
    }

    public static RollbackRequiredException ended(BranchCall call, @Nullable SQLException cause) {
        return new RollbackRequiredException("the business logic of " + call + " ended the transaction of the"
                + " fence: it committed, rolled back, ran a statement that commits implicitly, or"
                + " continued after an error that aborts the transaction, such as a deadlock. Roll back"
                + " now", cause);
    }

    /** For a call that finds a committed row in the state {@code running}. */
    public static IllegalStateException partiallyCommitted(BranchCall call, String table) {
        return new IllegalStateException("a method of branch " + call.branchId() + " of " + call.gid()
                + " committed part of its work and has not completed, so it needs manual review. Repair the data, then"
                + " correct its row in " + table
                + " (docs/concepts/fence.md#partial-commits). Remove the commit from the method;"
                + " stored procedures and DDL may commit implicitly");
    }
}
