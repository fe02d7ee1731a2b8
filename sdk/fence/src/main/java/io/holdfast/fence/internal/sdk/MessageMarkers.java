package io.holdfast.fence.internal.sdk;

import io.holdfast.api.Operation;
import io.holdfast.fence.BranchCall;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.internal.connection.BoundTransaction;
import io.holdfast.fence.internal.connection.TimedConnection;
import io.holdfast.fence.internal.database.TableLocation;
import io.holdfast.fence.internal.dialect.ShardedConnections;
import io.holdfast.fence.internal.jdbc.SqlErrors;
import io.holdfast.fence.internal.local.CancelledBeforeException;
import io.holdfast.fence.internal.local.TransactionalFence;
import io.holdfast.fence.internal.protocol.InDatabase;
import io.holdfast.fence.internal.state.Call;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The fence rows that tie messages to the database transactions of their senders. A marker is written as a Try. The commit check confirms
 * it, or leaves an empty Cancel if the sender has rolled back. Thread-safe.
 */
public final class MessageMarkers {

    /** The branch id of a marker. */
    public static final String BRANCH_ID = "commit";

    /** Encloses no statement of the application. */
    private static final String SAVEPOINT = "holdfast_claim";

    /** The state of a gid that another message may have used. */
    public enum Claim {
        /** The gid was unused, and the marker is now written. */
        NEW,
        /** A message with this content has a marker, which the coordinator has not checked yet. */
        UNCHECKED,
        /** A message with this content has committed. */
        SENT,
        /** A message with other or unknown content has a marker. */
        OTHER_CONTENT,
        /** The coordinator has found the gid rolled back. It cannot be used again. */
        ROLLED_BACK
    }

    private final Fence fence;

    public MessageMarkers(Fence fence) {
        this.fence = fence;
    }

    /** Whether a connection belongs to the transaction that a fence has opened for the branch or step on this thread. */
    @SuppressWarnings("ReferenceEquality") // connections are compared by identity
    public boolean isTransactionOfBranch(Connection transaction) throws SQLException {
        Connection branch = transactionOfBranch();
        return branch != null && branch.unwrap(Connection.class) == transaction.unwrap(Connection.class);
    }

    /** The transaction that a fence has opened on this database for the branch or step on this thread; null for none. */
    public @Nullable Connection transactionOfBranch() throws SQLException {
        BoundTransaction branch = Fences.protocolOf(fence) instanceof InDatabase<?> local
                ? BoundTransaction.on(local.database.source())
                : null;
        return branch == null ? null : branch.connection();
    }

    /** The transaction of a sender, on which a marker waits no longer than the remaining time for another sender of its gid. */
    public static Connection limited(Connection transaction, Duration remaining) throws SQLException {
        return TimedConnection.of(transaction, System.nanoTime() + remaining.toNanos());
    }

    /** @throws IllegalStateException if the transaction has switched to a schema in which the commit check does not look */
    public void requireOwnTable(Connection transaction) throws SQLException {
        TableLocation location = Fences.protocolOf(fence) instanceof InDatabase<?> local
                ? local.database.location()
                : null;
        if (location != null) {
            location.require(transaction);
        }
    }

    /** Writes the marker of a message whose gid is unique. */
    public void write(String gid, Connection transaction) throws SQLException {
        fence.enter(new BranchCall(gid, BRANCH_ID, Operation.TRY), transaction);
    }

    /**
     * Writes the marker of a message, and a row for its content, if the gid is unused. Otherwise it changes nothing.
     *
     * @param digest identifies the content
     */
    public Claim claim(String gid, String digest, Connection transaction) throws SQLException {
        String content = BRANCH_ID + "." + digest;
        // The names that ShardingSphere generates for savepoints are not always valid SQL.
        Savepoint before = transaction.setSavepoint(SAVEPOINT);
        if (insert(gid, BRANCH_ID, transaction)) {
            fence.enter(new BranchCall(gid, content, Operation.TRY), transaction);
            confirm(gid, content, transaction);
            transaction.releaseSavepoint(before);
            return Claim.NEW;
        }
        transaction.rollback(before);
        // A Confirm tells the state of a row without creating one.
        FenceResult marker = confirm(gid, BRANCH_ID, transaction);
        Claim found;
        if (!marker.isSuccess()) {
            found = Claim.ROLLED_BACK;
        } else if (!confirm(gid, content, transaction).isSuccess()) {
            found = Claim.OTHER_CONTENT;
        } else {
            found = marker == FenceResult.RAN ? Claim.UNCHECKED : Claim.SENT;
        }
        transaction.rollback(before);
        transaction.releaseSavepoint(before);
        return found;
    }

    /** Lets the clean-up delete a marker that no commit check will confirm. */
    public FenceResult complete(String gid, Connection transaction) throws SQLException {
        return confirm(gid, BRANCH_ID, transaction);
    }

    /** Whether the fence is known to take markers. */
    public boolean areSupported() {
        return Fences.protocolOf(fence) instanceof TransactionalFence;
    }

    boolean insert(String gid, String branchId, Connection transaction) throws SQLException {
        try {
            return fence.enter(new BranchCall(gid, branchId, Operation.TRY), transaction);
        } catch (CancelledBeforeException cancelled) {
            return false;
        } catch (SQLException e) {
            if (SqlErrors.isDuplicate(e)) {
                return false;
            }
            throw e;
        }
    }

    FenceResult confirm(String gid, String branchId, Connection transaction) throws SQLException {
        try {
            return fence.enter(new BranchCall(gid, branchId, Operation.CONFIRM), transaction)
                    ? FenceResult.RAN
                    : FenceResult.ALREADY_DONE;
        } catch (CancelledBeforeException missingOrCancelled) {
            return FenceResult.NOT_TRIED;
        }
    }

    /** @throws IllegalStateException if the database has rolled back a marker that this transaction has written, or has aborted it */
    public void requireWritten(String gid, Connection transaction) {
        SQLException failure = null;
        try {
            if (!(Fences.protocolOf(fence) instanceof InDatabase<?> local)
                    || local.database.layoutOf(transaction).hasOwnRow(transaction,
                            new Call(gid, BRANCH_ID, Operation.TRY))) {
                return;
            }
        } catch (SQLException e) {
            if (SqlErrors.isFault(e)) {
                throw new IllegalStateException("message " + gid + " is not sent, because the database or the"
                        + " connection has failed: " + e.getMessage(), e);
            }
            failure = e;
        }
        throw new IllegalStateException("the database has rolled back message " + gid + " with the writes before it."
                + " Do not continue a transaction after an SQL error, and set savepoints through Spring."
                + " With read/write splitting, the reads of a transaction have to use the primary", failure);
    }

    /** @throws IllegalStateException if the marker and the data of the sender would be committed one after the other */
    public static void requireAtomic(String gid, Connection transaction) throws SQLException {
        ShardedConnections.requireAtomic(transaction, "the transaction that sends a message (" + gid + ")");
    }

    /** Whether a commit check has failed only because the transaction of the sender is still open, or prepared. */
    public static boolean isStillLocked(@Nullable Throwable failure) {
        return failure instanceof SQLException error && SqlErrors.isFromDatabase(error) && SqlErrors.isTimeout(error);
    }
}
