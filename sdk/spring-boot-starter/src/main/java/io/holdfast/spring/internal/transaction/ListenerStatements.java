package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.internal.AbortedTransactions;
import io.holdfast.spring.internal.jdbc.SqlListener;
import io.holdfast.spring.internal.jdbc.SqlText;
import io.holdfast.spring.internal.jdbc.WritingFunctions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import org.springframework.jdbc.UncategorizedSQLException;

/**
 * Follows what listeners write and lock on the connection of an ended transaction. Their writes commit before they begin a global transaction,
 * whose branches could not see them otherwise. Other requests can then change the same rows, so the listener must not write again. For one
 * thread.
 */
final class ListenerStatements {

    private final Connection connection;
    /** The names that queries of the running listener have called. */
    private final Set<String> called = new HashSet<>();
    private boolean hasWritten;
    /** By the running listener, with a query or a write. */
    private boolean hasLocked;
    private boolean hasLostLocks;
    private boolean hasPlainQuery;
    private boolean hasOldSnapshot;
    private boolean isSending;

    ListenerStatements(Connection connection) {
        this.connection = connection;
    }

    Connection observed() {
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

    /** For a transaction with pending work. Hibernate bypasses this connection, so only a lock alone proves the opposite. */
    boolean mayHaveWritten() throws SQLException {
        // PostgreSQL has pending work only if it holds more than the locks of a read, as a view can.
        if (WritingFunctions.isAnyRoutine(called, connection) || hasPlainQuery && !hasWritten && !hasLocked
                && "PostgreSQL".equals(connection.getMetaData().getDatabaseProductName())) {
            hasWritten = true;
            hasLocked = true;
        }
        return hasWritten || !hasLocked;
    }

    void beforeEarlyCommit() {
        hasLostLocks = hasLocked;
    }

    /** One listener does not rely on the locks of another. */
    void betweenListeners() {
        called.clear();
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
        if (hasLostLocks && (writes || callsWritingFunction(sql))) {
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
        if (!writes && WritingFunctions.mayBeCalledBy(sql)) {
            called.addAll(WritingFunctions.callsIn(sql));
        }
    }

    private boolean callsWritingFunction(String sql) {
        try {
            return WritingFunctions.mayBeCalledBy(sql) && WritingFunctions.areCalledBy(sql, connection);
        } catch (SQLException e) {
            throw new UncategorizedSQLException("Cannot determine whether the query writes", sql, e);
        }
    }
}
