package io.holdfast.agent.at;

import io.holdfast.agent.client.Member;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Repair;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The client selects and locks the rows of an {@code UPDATE} or {@code DELETE} before it runs the statement. Under {@code READ COMMITTED},
 * another row can begin to match in between, and is then written without an undo log or a global lock. Because the selected rows are locked
 * and still match, the update count reveals it. This undoes such a statement, and has the client start again.
 */
public final class MissedRows {

    private static final Member EXECUTE = Member.method("executeAutoCommitFalse", 1);
    private static final Member SIZE = Member.method("size");

    private final Write write;
    /** The attempt that this one repeats. */
    private final @Nullable MissedRows previous;
    private final int attempt;
    private @Nullable LimitedSelection limited;
    private int selectedRows;
    private boolean isUndone;

    private MissedRows(Write write, @Nullable MissedRows previous) {
        this.write = write;
        this.previous = previous;
        attempt = previous == null ? 1 : previous.attempt + 1;
    }

    public static Repair repair() {
        return Repair.of("missed rows", Hook.on(Write.EXECUTOR, "executeAutoCommitFalse", MissedRows::beginAttempt),
                Image.onQuery(MissedRows::countSelectedRows));
    }

    private static @Nullable Completion beginAttempt(Call call) {
        Write write = Objects.requireNonNull(Write.of(call.target()));
        if (write.transaction.dialect() == null
                || call.client().type("rm.datasource.exec.InsertExecutor").isInstance(call.target())) {
            return null;
        }
        MissedRows previous = write.check();
        MissedRows check = new MissedRows(write,
                previous != null && previous.isUndone && !write.input.isBatch() ? previous : null);
        write.setCheck(check);
        return () -> {
            if (check.isUndone) {
                call.returnInstead(write.input.isBatch()
                        ? write.input.executeSeparately(write.proxy, write.target)
                        : EXECUTE.call(write.executor, call.argument(0)));
            }
        };
    }

    /** A join, or a text with several statements, has one query for each table. */
    private static @Nullable Completion countSelectedRows(Call query) {
        Write write = Write.of(query.target());
        MissedRows check = write == null ? null : write.check();
        return check == null ? null : () -> {
            Object records = query.result();
            if (records != null) {
                check.selectedRows += (Integer) SIZE.get(records);
                check.limited = LimitedSelection.of(check.write, records);
            }
        };
    }

    /** Runs the driver's statement for the client. If it is undone, an exception keeps the client from logging it. */
    Object run(Object arguments) throws SQLException {
        Checkpoint checkpoint = canMiss() ? write.transaction.checkpoint() : Checkpoint.NONE;
        Object result = write.run(arguments);
        if (isCovered(RowCount.of(result, write.target), checkpoint)) {
            checkpoint.release();
            return result;
        }
        if (attempt == Write.MAX_ATTEMPTS || !checkpoint.tryReturn()) {
            throw write.refuse("a statement has written rows that Seata's client has not found for its undo log."
                    + " Select the rows first, and write them by primary key");
        }
        isUndone = true;
        throw new SQLException("the statement was undone");
    }

    private boolean isCovered(RowCount count, Checkpoint checkpoint) {
        // The elements of a batch can also write one row twice. Only their separate execution tells that from a missed row.
        if (count.atLeast > selectedRows || (!count.isExact && write.input.isBatch())) {
            return false;
        }
        return limited == null || count.atLeast == 0 || !checkpoint.canReturn()
                || limited.isWritten(previous == null ? null : previous.limited);
    }

    /** The most common write, that of an existing row by its key, needs no savepoint. */
    private boolean canMiss() {
        return selectedRows == 0 || write.input.isBatch() || !KeyCondition.selectsOneRow(write);
    }
}
