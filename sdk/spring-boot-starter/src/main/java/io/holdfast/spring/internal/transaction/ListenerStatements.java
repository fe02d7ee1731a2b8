package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.internal.AbortedTransactions;
import io.holdfast.spring.internal.jdbc.SqlListener;
import io.holdfast.spring.internal.jdbc.SqlText;
import java.sql.Connection;
import java.util.HashSet;
import java.util.Set;

/**
 * Follows what listeners write and lock on the connection of an ended transaction. Their writes commit before they begin a global transaction,
 * whose branches could not see them otherwise. That releases their locks, so a later write that relies on one is refused. For one thread.
 */
final class ListenerStatements {

    /** The words of the locking queries, which include the names of their tables. */
    private final Set<String> locked = new HashSet<>();
    private final Set<String> released = new HashSet<>();
    private boolean hasWritten;

    Connection observe(Connection connection) {
        return AbortedTransactions.observed(SqlListener.on(connection, this::before, () -> {
            hasWritten = false;
            locked.clear();
        }));
    }

    boolean hasWritten() {
        return hasWritten;
    }

    void beforeEarlyCommit() {
        released.addAll(locked);
    }

    void listenerEnded() {
        locked.clear();
        released.clear();
    }

    private void before(String sql) {
        if (SqlText.mayChangeData(sql)) {
            if (reliesOnReleasedLock(sql)) {
                throw new IllegalStateException("this listener has begun a global transaction, which has committed its"
                        + " writes and released its locks. Write before that call, or lock the rows again");
            }
            hasWritten = true;
        } else if (SqlText.locks(sql)) {
            Set<String> words = SqlText.words(sql);
            locked.addAll(words);
            released.removeAll(words);
        }
    }

    private boolean reliesOnReleasedLock(String write) {
        return SqlText.writtenTables(write).anyMatch(released::contains) || SqlText.mayChangeExistingRows(write)
                && released.stream().anyMatch(word -> word.contains("advisory_xact_lock"));
    }
}
