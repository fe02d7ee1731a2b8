package io.holdfast.fence.internal.connection;

import io.holdfast.api.Operation;
import io.holdfast.fence.internal.dialect.SynchronousCommit;
import io.holdfast.fence.internal.jdbc.Sql;
import io.holdfast.fence.internal.state.BranchState;
import io.holdfast.fence.internal.state.Call;
import io.holdfast.fence.internal.state.Transition;
import io.holdfast.fence.internal.table.BranchRows;
import io.holdfast.fence.internal.table.PostgresFenceTable;
import io.holdfast.fence.internal.vendor.DriverState;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A PostgreSQL transaction in which a fence writes its row once, with the final state, before the method runs.
 * <p>
 * A single query or DML statement cannot end a transaction there, whichever functions and triggers it runs, and the driver knows whether one
 * has failed. {@link WatchedConnection} reports everything else as an <em>escape</em> before it happens. The row then changes to
 * {@code running}, and {@code CommitVerification} applies as usual. Belongs to one thread.
 */
public final class WatchedTransaction {

    /** PostgreSQL nests comments, so this skips only those that cannot contain another. */
    private static final Pattern QUERY_OR_DML = Pattern.compile(
            "(?i)(?:[\\s(]++|--[^\\n\\r]*+|/\\*[^*/]*+\\*/)*+(?:select|update|insert|delete|with|merge|values)\\b");

    /** @param reopen changes the row, or the rows of a batch, to {@code running}; returns whether it has found them */
    private record FinalRow(String table, BranchState state, Sql.Use<Boolean> reopen) {}

    private final Connection pooled;
    private boolean isAvailable = true;
    /** Set while the row has its final state and the method has not been verified. */
    private @Nullable FinalRow unverified;
    private boolean isRowLost;
    private @Nullable SQLException failure;
    private boolean hasSkippedWrite;

    WatchedTransaction(Connection pooled) {
        this.pooled = pooled;
    }

    /** Null if the connection is not watched, if it has escaped, or after {@link #begin}. */
    public static @Nullable WatchedTransaction availableOn(Connection connection) {
        WatchedConnection watched = WatchedConnection.of(connection);
        return watched != null && watched.transaction().isAvailable ? watched.transaction() : null;
    }

    /** As {@link BranchRows#begin}. The first delivery of a Try, action or Confirm writes its final state. */
    public Transition begin(PostgresFenceTable table, Connection connection, Call call, long nowMillis)
            throws SQLException {
        isAvailable = false;
        Transition transition;
        if (call.operation() == Operation.TRY || call.operation() == Operation.ACTION) {
            transition = Transition.of(call.operation(), null);
            if (!table.insertIfAbsent(connection, call, Objects.requireNonNull(transition.next()), nowMillis)) {
                return table.begin(connection, call, true, nowMillis);
            }
        } else if (call.operation() == Operation.CONFIRM && table.confirmIfTried(connection, call, nowMillis)) {
            transition = Transition.of(Operation.CONFIRM, BranchState.TRIED);
        } else {
            return table.begin(connection, call, true, nowMillis);
        }
        BranchState state = Objects.requireNonNull(transition.next());
        hasWritten(table.table(), state,
                same -> table.replace(same, call, state, BranchState.RUNNING, System.currentTimeMillis()));
        return transition;
    }

    /** Called when the fence has written a final state with its first statement. */
    public void hasWritten(String table, BranchState state, Sql.Use<Boolean> reopen) {
        isAvailable = false;
        unverified = new FinalRow(table, state, reopen);
    }

    /** As {@link BranchRows#complete}, without a statement if the row is known to have that state. */
    public boolean complete(BranchState next, Connection connection, Sql.Use<Boolean> write) throws SQLException {
        if (unverified != null && unverified.state() == next && DriverState.of(pooled) == DriverState.OPEN) {
            unverified = null;
            hasSkippedWrite = true;
            return true;
        }
        escape();
        if (failure != null) {
            throw failure;
        }
        return !isRowLost && write.with(connection);
    }

    void beforeStatement(String sql) throws SQLException {
        if (isAvailable && !isPlain(sql)
                || unverified != null && (!isPlain(sql) || sql.contains(unverified.table()))) {
            escape();
        }
    }

    private static boolean isPlain(String sql) {
        int separator = sql.indexOf(';');
        return (separator < 0 || sql.substring(separator + 1).isBlank()) && QUERY_OR_DML.matcher(sql).lookingAt();
    }

    /**
     * Called before code gets a means to end the transaction.
     *
     * @throws SQLException if the final state could still be committed; the code must not get that means then
     */
    void escape() throws SQLException {
        isAvailable = false;
        FinalRow row = unverified;
        if (row == null) {
            return;
        }
        try {
            // In a new transaction, a row with the final state would be that of a duplicate call.
            isRowLost = DriverState.of(pooled) == DriverState.IDLE || !row.reopen().with(pooled);
        } catch (SQLException e) {
            if (DriverState.of(pooled) != DriverState.FAILED && !pooled.isClosed()) {
                throw e;
            }
            failure = e;
        }
        unverified = null;
    }

    void commit() throws SQLException {
        escape();
        if (hasSkippedWrite) {
            hasSkippedWrite = false;
            // A function or trigger may have changed the setting since the row was written.
            SynchronousCommit.enforceAndCommit(pooled);
        } else {
            pooled.commit();
        }
    }

    void rollBack() throws SQLException {
        pooled.rollback();
        isRowLost = true;
        isAvailable = false;
        hasSkippedWrite = false;
        unverified = null;
    }
}
