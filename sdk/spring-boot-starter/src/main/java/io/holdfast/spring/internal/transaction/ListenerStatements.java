package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.internal.AbortedTransactions;
import io.holdfast.fence.internal.PendingWork;
import io.holdfast.spring.internal.jdbc.ImplicitLocks;
import io.holdfast.spring.internal.jdbc.SqlListener;
import io.holdfast.spring.internal.jdbc.SqlText;
import io.holdfast.spring.internal.jdbc.WritingFunctions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows what listeners write and lock on the connection of an ended transaction. Their writes commit before they begin a global transaction,
 * whose branches could not see them otherwise. Other requests can then change the same rows, so a listener that may rely on a lock
 * must not write again. For one thread.
 */
final class ListenerStatements {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerStatements.class);

    private final Connection connection;
    private OfListener running = new OfListener();
    private boolean hasWritten;
    private final Set<String> calledSinceCommit = new HashSet<>();
    private boolean hasPlainQuery;
    private boolean isSending;

    /** What one listener has done. It does not rely on the locks of another. */
    private static final class OfListener {
        final Set<String> called = new HashSet<>();
        final Set<String> wordsOfQueries = new HashSet<>();
        final Set<String> insertedTables = new HashSet<>();
        /** With a query, or with a write other than a plain insert. */
        boolean hasLocked;
        boolean hasQueried;
        boolean hasLostLocks;
        boolean hasOldSnapshot;
    }

    ListenerStatements(Connection connection) {
        this.connection = connection;
    }

    Connection observed() {
        return AbortedTransactions.observed(SqlListener.on(connection, this::before, this::ended));
    }

    private void ended() {
        hasWritten = false;
        calledSinceCommit.clear();
        hasPlainQuery = false;
        running.hasOldSnapshot = false;
    }

    /**
     * The listener begins a global transaction. Hibernate bypasses this connection, so pending work counts as a write unless a lock explains it.
     *
     * @return whether the work must commit now. Locks alone are kept while the branches write
     */
    boolean settleBeforeGlobalTransaction() throws SQLException {
        if (!PendingWork.isPossibleOn(connection)) {
            return false;
        }
        int isolation = connection.getTransactionIsolation();
        boolean hasHiddenWork = WritingFunctions.isAnyRoutine(running.called, connection) || queriesMayHaveLocked();
        if (running.hasLocked && !hasWritten && !hasHiddenWork) {
            running.hasOldSnapshot = hasPlainQuery && isolation > Connection.TRANSACTION_READ_COMMITTED;
            return false;
        }
        running.hasLocked |= hasHiddenWork || insertsMayProtectLaterWrites()
                || isolation == Connection.TRANSACTION_SERIALIZABLE && !running.wordsOfQueries.isEmpty();
        running.hasLostLocks = running.hasLocked;
        return true;
    }

    /** Whether a commit would only end the snapshot of plain queries. */
    boolean hasOnlyRead() throws SQLException {
        return hasPlainQuery && !running.hasLocked && !mayHaveWritten() && !queriesMayHaveLocked()
                && connection.getTransactionIsolation() != Connection.TRANSACTION_SERIALIZABLE;
    }

    /** Other than the markers of messages. */
    boolean mayHaveWritten() throws SQLException {
        return hasWritten || WritingFunctions.isAnyRoutine(calledSinceCommit, connection);
    }

    /** The connection has failed, so its locks are unknown. */
    void lost() {
        running.hasLostLocks = true;
    }

    private boolean queriesMayHaveLocked() throws SQLException {
        // PostgreSQL has pending work only if it holds more than the locks of a read.
        return "PostgreSQL".equals(connection.getMetaData().getDatabaseProductName())
                ? !hasWritten && !running.hasLocked
                : ImplicitLocks.arePossibleInQuery(running.wordsOfQueries, connection);
    }

    /** A listener that has only added rows knows nothing that could become outdated. */
    private boolean insertsMayProtectLaterWrites() throws SQLException {
        return !running.insertedTables.isEmpty() && (!running.wordsOfQueries.isEmpty()
                || ImplicitLocks.arePossibleInInsert(running.insertedTables, connection));
    }

    /** PostgreSQL has already discarded the writes of a transaction with an SQL error. */
    void endAbortedTransaction() {
        if (AbortedTransactions.isKnownToBeLost(connection) && AbortedTransactions.hasLostWrites(connection)) {
            LOG.error("The writes of transactional listeners are lost, because one of them has had an SQL error");
            try {
                connection.rollback();
                AbortedTransactions.ended(connection);
                ended();
            } catch (SQLException e) {
                LOG.debug("The connection of the listeners cannot be rolled back, so their next statement fails", e);
            }
        }
    }

    void betweenListeners() {
        running = new OfListener();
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
        Optional<String> inserted = writes && SqlText.isPlainInsert(sql)
                ? SqlText.writtenTables(sql).findFirst()
                : Optional.empty();
        // A listener that reads nothing cannot write an outdated value.
        boolean isHarmless = !running.hasQueried && !SqlText.mayReturnRows(sql);
        if (running.hasLostLocks && (writes && !isHarmless || WritingFunctions.areCalledBy(sql, connection))) {
            throw new IllegalStateException("this listener has begun a global transaction, which has committed its"
                    + " writes and released its locks, so another write could overwrite a newer change. Write before"
                    + " that call, send a message instead, or write with @Transactional(propagation = REQUIRES_NEW)");
        }
        boolean isPlainQuery = !writes && !SqlText.locks(sql);
        if (isPlainQuery && running.hasOldSnapshot) {
            throw new IllegalStateException(
                    "this listener holds locks, and its query would read a snapshot that is older"
                            + " than its global transaction. Use a locking query, or READ COMMITTED");
        }
        hasPlainQuery |= isPlainQuery;
        hasWritten |= writes;
        running.hasQueried |= !writes || SqlText.mayReturnRows(sql);
        if (isPlainQuery) {
            running.wordsOfQueries.addAll(SqlText.words(sql));
        } else if (inserted.isPresent()) {
            running.insertedTables.add(inserted.get());
        } else {
            running.hasLocked = true;
        }
        if (WritingFunctions.mayBeCalledBy(sql)) {
            running.called.addAll(WritingFunctions.callsIn(sql));
            calledSinceCommit.addAll(running.called);
        }
    }
}
