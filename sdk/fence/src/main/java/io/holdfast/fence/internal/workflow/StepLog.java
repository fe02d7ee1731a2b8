package io.holdfast.fence.internal.workflow;

import io.holdfast.api.OngoingException;
import io.holdfast.fence.internal.jdbc.SqlErrors;
import io.holdfast.fence.internal.protocol.Attempts;
import io.holdfast.fence.internal.state.Call;
import io.holdfast.fence.internal.transaction.CommitVerification;
import io.holdfast.fence.internal.transaction.TransactionRunner;
import io.holdfast.fence.internal.workflow.StepTable.Row;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one workflow. Each change locks row 0, so runs on several instances take turns, and the lock of a process that dies ends with
 * its connection. Immutable.
 */
record StepLog(StepTable table, TransactionRunner transactions, Call call, Patches.Known patches) {
    /** A step may take longer than a call: later calls find it locked. */
    private static final Duration STEP_LIMIT = Duration.ofMinutes(10);
    private static final Duration READ_LIMIT = Duration.ofSeconds(10);

    /** A part of a transaction that has locked the workflow. */
    interface Change<T> {
        /** @param now the state of the workflow */
        T in(Connection connection, StepState now) throws Exception;
    }

    /** What was committed; {@code ongoing} if it is not done yet. */
    private record Committed<T>(@Nullable T value, @Nullable OngoingException ongoing) {}

    /** All rows; the first time it begins the workflow with this state, and returns none. */
    List<Row> open(StepState first) throws Exception {
        return Attempts.run(transactions, READ_LIMIT, () -> false, (connection, met) -> {
            List<Row> found = table.read(connection, call);
            if (found.isEmpty()) {
                table.insert(connection, call, new Row(0, "", first, patches.column()));
            }
            return found;
        });
    }

    List<Row> read() throws Exception {
        return transactions.run(READ_LIMIT, connection -> table.read(connection, call));
    }

    /**
     * Makes a change that no other run makes at the same time. An {@link OngoingException} keeps what the change has written.
     *
     * @param askAgain when to call again if another run is at it
     * @throws OngoingException also then
     */
    <T> @Nullable T change(Duration askAgain, Change<T> change) throws Exception {
        AtomicBoolean locked = new AtomicBoolean();
        Committed<T> committed;
        try {
            committed = Attempts.run(transactions, STEP_LIMIT, locked::get, (connection, met) -> {
                StepState now = table.lock(connection, call);
                if (now == null) {
                    throw new IllegalStateException("the steps of " + call + " are missing in " + table.table()
                            + ". Do not switch to another tenant's database around a step");
                }
                locked.set(true);
                table.beginChange(connection, call);
                Committed<T> result = apply(change, connection, now);
                CommitVerification.beforeCommit(transactions, connection, call,
                        same -> table.completeChange(same, call));
                return result;
            });
        } catch (SQLException e) {
            if (!locked.get() && SqlErrors.isRetryable(e)) {
                throw new OngoingException(askAgain);
            }
            throw e;
        }
        if (committed.ongoing() != null) {
            throw committed.ongoing();
        }
        return committed.value();
    }

    private static <T> Committed<T> apply(Change<T> change, Connection connection, StepState now) throws Exception {
        try {
            return new Committed<T>(change.in(connection, now), null);
        } catch (OngoingException e) {
            return new Committed<T>(null, e);
        }
    }

    /** Changes the state of the workflow. */
    void mark(Connection connection, StepState next) throws SQLException {
        table.update(connection, call, new Row(0, "", next, ""));
    }
}
