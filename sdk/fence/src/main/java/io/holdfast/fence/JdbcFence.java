package io.holdfast.fence;

import io.holdfast.fence.internal.BranchState;
import io.holdfast.fence.internal.CommitVerification;
import io.holdfast.fence.internal.FenceTable;
import io.holdfast.fence.internal.Mark;
import io.holdfast.fence.internal.OwnTransactions;
import io.holdfast.fence.internal.SqlErrors;
import io.holdfast.fence.internal.Transition;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Protects the business of a branch: each operation takes effect at most once and in a legal order. Repeated calls are answered without
 * running again. Cancel (or Compensate) of a branch that never ran succeeds and is stored, and a Try (or Action) that arrives after it is
 * refused.
 * <p>
 * It stores one row per branch in a table beside the business tables. The row is written in the caller's transaction, so row and business
 * are committed together or not at all. {@link #guard} never commits or rolls back.
 * <p>
 * Errors: a {@link SQLException} means that nothing was decided. Roll back and answer 500. If {@link #isRetryable} returns true, only
 * another transaction was in the way, and the transaction can run again. Immutable and thread-safe; a connection belongs to one thread.
 */
public final class JdbcFence {

    /** The default name of the table. */
    public static final String DEFAULT_TABLE = "holdfast_fence";
    /** The most rows that one call of {@link #deleteOlderThan} deletes. So many locks do not stall other transactions. */
    public static final int MAX_DELETE_ROWS = 10_000;

    // 48 characters leave room for "_by_age": PostgreSQL keeps 63 of an index name.
    private static final Pattern TABLE_NAME = Pattern.compile("([a-z_][a-z0-9_]{0,47}\\.)?[a-z_][a-z0-9_]{0,47}");
    /** After each attempt at least one other transaction is done, so a few attempts are enough for as many duplicates. */
    private static final int MAX_ATTEMPTS = 5;

    private final FenceTable table;
    private final InstantSource clock;

    JdbcFence(FenceTable table, InstantSource clock) {
        this.table = table;
        this.clock = clock;
    }

    /** The fence over {@link #DEFAULT_TABLE}. */
    public static JdbcFence on(Dialect dialect) {
        return on(dialect, DEFAULT_TABLE);
    }

    /**
     * The fence over a table of the given name.
     *
     * @param table
     *            lower-case letters, digits and underscores, at most 48, optionally after a schema name and a dot
     * @throws IllegalArgumentException if the name has another form: it becomes part of the statements
     */
    public static JdbcFence on(Dialect dialect, String table) {
        checkTable(table);
        return new JdbcFence(FenceTable.of(dialect, table), InstantSource.system());
    }

    static void checkTable(String table) {
        if (!TABLE_NAME.matcher(table).matches()) {
            throw new IllegalArgumentException("table \"" + table
                    + "\" is not allowed; allowed: [a-z_][a-z0-9_]*, at most 48 characters, optionally schema.table");
        }
    }

    /** The statements that create the table and its index if they do not exist. Execute them one by one in this order. */
    public List<String> createTableSql() {
        return table.createSql();
    }

    /**
     * Decides one call, and runs its business if necessary.
     * <p>
     * The first fence statement waits while another transaction works on the same branch, so call this method first in the transaction. If
     * the business throws, the fence returns to its savepoint: the call is forgotten and the writes of the business are undone, even if the
     * caller commits. This does not undo changes that an object-relational mapper has not written yet: roll back then. Nothing is final
     * before the caller commits, so answer only after the commit.
     *
     * @param connection not in auto-commit mode; any isolation level
     * @param call       the requested operation
     * @param work       run at most once, only for {@link FenceResult#RAN}
     * @return the result; answer {@link FenceResult#httpStatus()} after the commit
     * @throws SQLException
     *             nothing was decided; roll back
     * @throws X
     *             from the business
     * @throws RollbackRequiredException if the business or the database has ended the transaction too early, or if the writes of a failed
     *             business cannot be undone alone: roll back the whole transaction, whatever else it contains
     * @throws IllegalStateException
     *             if the connection is in auto-commit mode, or if a {@link Fence} has begun with the branch and is not done yet
     */
    public <X extends Exception> FenceResult guard(Connection connection, BranchCall call, Work<X> work)
            throws SQLException, X {
        if (connection.getAutoCommit()) {
            throw new IllegalStateException(
                    "the connection is in auto-commit mode: the fence row would become final before the"
                            + " business. Call setAutoCommit(false) and commit after guard, or use inTransaction");
        }
        return guard(connection, call, work, false);
    }

    /** @param rollsBack whether the caller rolls back the whole transaction after any error */
    private <X extends Exception> FenceResult guard(Connection connection, BranchCall call, Work<X> work,
            boolean rollsBack) throws SQLException, X {
        try (Mark before = Mark.set(connection)) {
            Transition transition;
            try {
                transition = decide(connection, call);
                if (transition.result() == FenceResult.RAN) {
                    work.run(connection);
                }
            } catch (Throwable e) {
                // After an SQLException the caller rolls back the whole transaction anyway.
                if (!OwnTransactions.undo(e, before::rollBack) && !rollsBack && e instanceof Exception
                        && !(e instanceof SQLException)) {
                    throw new RollbackRequiredException("what the business of " + call
                            + " wrote before it failed cannot"
                            + " be undone alone, and earlier work may be lost. Roll back the whole transaction now", e);
                }
                throw e;
            }
            complete(connection, call, before, transition);
            return transition.result();
        }
    }

    /**
     * Guards the call in a new transaction on its own connection, and commits; rolls back after any exception.
     * <p>
     * If another transaction is in the way before the business has begun, it retries a few times, because nothing has happened yet. It does
     * not retry after a lock timeout, because the caller has waited long enough. Once the business has begun, this method never runs it a
     * second time.
     *
     * @return as {@link #guard}, and final
     * @throws SQLException nothing was decided. Exception: if the connection broke during the commit, the outcome is unknown; repeat the
     *             call to learn it
     * @throws X from the business; nothing is stored
     */
    public <X extends Exception> FenceResult inTransaction(DataSource dataSource, BranchCall call, Work<X> work)
            throws SQLException, X {
        AtomicBoolean begun = new AtomicBoolean();
        Work<X> marking = connection -> {
            begun.set(true);
            work.run(connection);
        };
        for (int attempt = 1;; attempt++) {
            try (Connection connection = dataSource.getConnection()) {
                return OwnTransactions.<FenceResult, X>commit(connection,
                        same -> guard(same, call, marking, true));
            } catch (SQLException e) {
                if (begun.get() || attempt == MAX_ATTEMPTS || !isRetryable(e) || SqlErrors.isLockTimeout(e)) {
                    throw e;
                }
            }
        }
    }

    /**
     * Deletes the rows of branches that were confirmed, cancelled or compensated (also empty) before an instant. Undecided tried branches
     * and Saga actions are kept regardless of their age.
     * <p>
     * A deleted row no longer refuses a late Try, so the age must exceed the longest time that a request can take, including the client's
     * retries. Call it again while it returns {@code limit}. It does not commit, and also works in auto-commit mode.
     *
     * @param limit
     *            1 to {@link #MAX_DELETE_ROWS}
     * @return the number of rows deleted
     */
    public int deleteOlderThan(Connection connection, Instant instant, int limit) throws SQLException {
        checkLimit(limit);
        return table.deleteFinished(connection, instant.toEpochMilli(), limit);
    }

    /**
     * Deletes the rows of Saga actions that ran before an instant. Participants are not notified when a Saga succeeds, so the caller must
     * ensure that no older Saga is unfinished: a later Compensate would find nothing to undo and leave the effect in place.
     *
     * @param limit
     *            1 to {@link #MAX_DELETE_ROWS}
     * @return the number of rows deleted
     */
    public int deleteSagaActionsOlderThan(Connection connection, Instant instant, int limit) throws SQLException {
        checkLimit(limit);
        return table.delete(connection, BranchState.ACTED, instant.toEpochMilli(), limit);
    }

    /**
     * Whether an error only means that another transaction was in the way (serialization failure, deadlock, lock wait). Then the whole
     * transaction may be rolled back and run again.
     */
    public static boolean isRetryable(SQLException error) {
        return SqlErrors.isRetryable(error);
    }

    private Transition decide(Connection connection, BranchCall call) throws SQLException {
        Transition transition = table.begin(connection, call, true, clock.millis());
        @Nullable
        BranchState found = transition.found();
        if (found != null && found.isUnfinished()) {
            throw new IllegalStateException("the branch of " + call + " is " + found.column() + " under Fence.local or"
                    + " Fence.intent, and JdbcFence cannot go on with it. Deliver the call to that fence");
        }
        return transition;
    }

    /** Completes the row, and releases the savepoint. If the transaction has ended, the caller must not commit. */
    private void complete(Connection connection, BranchCall call, Mark before, Transition transition)
            throws SQLException {
        try {
            if (transition.result() == FenceResult.RAN) {
                CommitVerification.verify(connection, call,
                        same -> table.complete(same, call, Objects.requireNonNull(transition.next()), clock.millis()));
            }
            before.release();
        } catch (SQLException e) {
            if (SqlErrors.isNoSuchSavepoint(e)) {
                throw CommitVerification.ended(call, e);
            }
            // After an error that the business has caught, PostgreSQL refuses all further statements.
            OwnTransactions.undo(e, before::rollBack);
            throw e;
        }
    }

    private static void checkLimit(int limit) {
        if (limit < 1 || limit > MAX_DELETE_ROWS) {
            throw new IllegalArgumentException("limit=" + limit + "; allowed: 1 to " + MAX_DELETE_ROWS);
        }
    }
}
