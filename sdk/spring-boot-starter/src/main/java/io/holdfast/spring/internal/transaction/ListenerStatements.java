package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.internal.AbortedTransactions;
import io.holdfast.spring.internal.jdbc.SqlListener;
import io.holdfast.spring.internal.jdbc.SqlText;
import java.sql.Connection;

/**
 * Follows what listeners write and lock on the connection of an ended transaction. Their writes commit before they begin a global transaction,
 * whose branches could not see them otherwise. That releases their locks, so a later write is refused if it can depend on something that the
 * listener has read since its first lock. For one thread.
 */
final class ListenerStatements {

    private boolean hasWritten;
    /** By a query, or by a write to existing rows. */
    private boolean hasLocked;
    private boolean hasReadSinceLock;
    private boolean hasLostLocks;
    private boolean hasPlainQuery;
    private boolean hasOldSnapshot;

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
        hasReadSinceLock = false;
        hasLostLocks = false;
        hasOldSnapshot = false;
    }

    private void before(String sql) {
        boolean writes = SqlText.mayChangeData(sql);
        if (writes && hasLostLocks && hasReadSinceLock) {
            throw new IllegalStateException("this listener has begun a global transaction, which has committed its"
                    + " writes and released its locks, so what it has read may be stale. Write before that call, or"
                    + " send a message instead");
        }
        boolean isPlainQuery = !writes && !SqlText.locks(sql);
        if (isPlainQuery && hasOldSnapshot) {
            throw new IllegalStateException(
                    "this listener holds locks, and its query would read a snapshot that is older"
                            + " than its global transaction. Use a locking query, or READ COMMITTED");
        }
        hasPlainQuery |= isPlainQuery;
        hasWritten |= writes;
        hasLocked |= SqlText.locks(sql) || SqlText.mayChangeExistingRows(sql);
        hasReadSinceLock |= hasLocked && (!writes || SqlText.mayReturnRows(sql));
    }
}
