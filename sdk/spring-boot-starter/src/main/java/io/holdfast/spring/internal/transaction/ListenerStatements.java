package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.internal.AbortedTransactions;
import io.holdfast.spring.internal.jdbc.SqlListener;
import io.holdfast.spring.internal.jdbc.SqlText;
import java.sql.Connection;

/**
 * Follows what listeners write and lock on the connection of an ended transaction. Their writes commit before they begin a global transaction,
 * whose branches could not see them otherwise. Other requests can then change the same rows, so the listener must not write again. For one
 * thread.
 */
final class ListenerStatements {

    private boolean hasWritten;
    /** By the running listener, with a query or a write. */
    private boolean hasLocked;
    private boolean hasLostLocks;
    private boolean hasPlainQuery;
    private boolean hasOldSnapshot;
    private boolean isSending;

    Connection observe(Connection connection) {
        return AbortedTransactions.observed(SqlListener.on(connection, this::before, this::ended));
    }

    private void ended() {
        hasWritten = false;
        hasPlainQuery = false;
        hasOldSnapshot = false;
    }

    /** The transaction stays open while branches write. */
    void keepsLocks(boolean usesSnapshot) {
        hasOldSnapshot = usesSnapshot && hasPlainQuery;
    }

    /** A query can write through a function, and Hibernate bypasses this connection, so only a lock alone proves the opposite. */
    boolean mayHaveWritten() {
        return hasWritten || !hasLocked;
    }

    void beforeEarlyCommit() {
        hasLostLocks = hasLocked;
    }

    /** One listener does not rely on the locks of another. */
    void betweenListeners() {
        hasLocked = false;
        hasLostLocks = false;
        hasOldSnapshot = false;
    }

    /** The statements for the marker of a message are not those of the listener. */
    void sending(boolean isActive) {
        isSending = isActive;
    }

    private void before(String sql) {
        if (isSending) {
            return;
        }
        boolean writes = SqlText.mayChangeData(sql);
        if (writes && hasLostLocks) {
            throw new IllegalStateException("this listener has begun a global transaction, which has committed its"
                    + " writes and released its locks, so another write could overwrite a newer change. Write before"
                    + " that call, send a message instead, or write with @Transactional(propagation = REQUIRES_NEW)");
        }
        boolean locks = writes || SqlText.locks(sql);
        if (!locks && hasOldSnapshot) {
            throw new IllegalStateException(
                    "this listener holds locks, and its query would read a snapshot that is older"
                            + " than its global transaction. Use a locking query, or READ COMMITTED");
        }
        hasPlainQuery |= !locks;
        hasWritten |= writes;
        hasLocked |= locks;
    }
}
