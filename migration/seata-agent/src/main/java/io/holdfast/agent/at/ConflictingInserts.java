package io.holdfast.agent.at;

import io.holdfast.agent.at.RowReader.Locking;
import io.holdfast.agent.client.Member;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Repair;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The client logs {@code INSERT IGNORE} and {@code ON CONFLICT} like a plain insert, so their rollback deletes rows that existed before. It
 * does the same with {@code ON DUPLICATE KEY UPDATE} before 1.5, and later logs only part of such a batch. This reads the rows with the
 * statement's unique keys before and after it, and logs the difference.
 */
public final class ConflictingInserts {

    private static final String METHOD = "executeAutoCommitFalse";
    private static final Member GET_INSERTED_KEYS = Member.method("getPkValues");
    private static final Member QUERY_BY_KEYS = Member.method("buildTableRecords", Map.class);

    private final Write write;
    private final InsertStatement insert;
    private final List<Fragment> conditions;
    private final RowReader reader;

    private ConflictingInserts(Write write, InsertStatement insert) {
        this.write = write;
        this.insert = insert;
        conditions = insert.conflictConditions();
        reader = new RowReader(write, insert.dialect, insert.loggedColumns().stream().map(Column::name));
    }

    public static Repair repair() {
        return Repair.of("conflicting inserts", Hook.on(Write.EXECUTOR, METHOD, ConflictingInserts::intercept),
                Hook.on("rm.datasource.exec.mysql.MySQLInsertOnDuplicateUpdateExecutor", METHOD,
                        ConflictingInserts::intercept),
                // The name in 1.5.
                Hook.on("rm.datasource.exec.mysql.MySQLInsertOrUpdateExecutor", METHOD, ConflictingInserts::intercept));
    }

    private static @Nullable Completion intercept(Call call) throws SQLException, ReflectiveOperationException {
        Write write = Objects.requireNonNull(Write.of(call.target()));
        InsertStatement insert = InsertStatement.of(write);
        if (insert != null) {
            call.returnInstead(new ConflictingInserts(write, insert).execute(call.argument(0)));
        }
        return null;
    }

    /** A missing row cannot be locked, so another transaction can insert it after the first read. The statement is then repeated. */
    private Object execute(Object arguments) throws SQLException, ReflectiveOperationException {
        Image previous = null;
        for (int attempt = 1; attempt <= Write.MAX_ATTEMPTS; attempt++) {
            Locking locking = locking(previous);
            Image before = reader.read(conditions, locking);
            Checkpoint checkpoint = write.transaction.checkpoint();
            Object result = write.run(arguments);
            RowCount count = RowCount.of(result, write.target);
            Difference difference;
            try {
                difference = readDifference(before, count, locking);
            } catch (Exception e) {
                // Also the client's SQLException. An application that catches it must not commit the unlogged rows.
                SQLException refusal = write.refuse("the rows of an INSERT cannot be read");
                refusal.initCause(e);
                throw refusal;
            }
            // An upsert can also write one row twice. If another transaction was the cause, the repeated read has found its row.
            boolean hasDuplicates = insert.canWriteRowTwice() && difference.after.size() > 0
                    && previous != null && before.without(previous).size() == 0;
            if (insert.isUpsert() && before.without(difference.after).size() > 0) {
                throw write.refuse("an upsert has changed a primary key, which Seata's client cannot undo");
            }
            if (hasDuplicates || explains(difference, count)) {
                checkpoint.release();
                difference.log(write);
                return result;
            }
            if (!checkpoint.tryReturn()) {
                break;
            }
            conditions.addAll(difference.inserted.conditions(insert.dialect));
            previous = before;
        }
        throw write.refuse("the rows that an INSERT has written cannot be found by its unique keys, so a rollback"
                + " could not undo it. Give each key exactly as its column stores it, not through an expression index");
    }

    /** @param previous the rows that the previous attempt found; null in the first one */
    private Locking locking(@Nullable Image previous) {
        if (insert.isUpsert() || (previous != null && previous.size() > 0)) {
            return Locking.FOR_UPDATE;
        }
        // A skipped row must remain until its global lock is granted. InnoDB's insert locks it, PostgreSQL's does not.
        // On InnoDB, a locking read of a missing row would also lock a gap, in which concurrent inserts deadlock.
        return insert.dialect == Dialect.POSTGRESQL ? Locking.FOR_KEY_SHARE : Locking.NONE;
    }

    private Difference readDifference(Image before, RowCount count, Locking locking) {
        List<Fragment> known = new ArrayList<>(conditions);
        known.addAll(before.conditions(insert.dialect));
        // InnoDB would read unchanged rows from an older snapshot. On PostgreSQL, a lock would hide which rows are new.
        Locking again = insert.dialect == Dialect.MYSQL ? locking : Locking.NONE;
        Difference difference = new Difference(insert, before, reader.read(known, again));
        boolean lacksRows = count.atLeast > difference.maxRowCount()
                || (!count.isExact && difference.after.size() < insert.rowCount());
        // MySQL's drivers derive the generated keys from the update count, which is wrong once an upsert has updated a row.
        if (lacksRows && (insert.dialect == Dialect.POSTGRESQL || !insert.isUpsert()
                || (before.size() == 0 && count.atLeast == insert.rowCount()))) {
            known.addAll(readByGeneratedKeys().conditions(insert.dialect));
            return new Difference(insert, before, reader.read(known, again));
        }
        return difference;
    }

    /** Finds the rows as the client does for a plain insert. */
    private Image readByGeneratedKeys() {
        Image rows = new Image(insert.table);
        Map<?, ?> keys = (Map<?, ?>) GET_INSERTED_KEYS.get(write.executor);
        if (keys.values().stream().noneMatch(values -> ((List<?>) values).isEmpty())) {
            rows.addAll(QUERY_BY_KEYS.get(write.executor, keys));
        }
        return rows;
    }

    /** Whether the difference has all rows that the statement has written, and none that another transaction has inserted. */
    private boolean explains(Difference difference, RowCount count) {
        if (count.atLeast > difference.maxRowCount()) {
            return false;
        }
        if (!insert.isUpsert()) {
            return !count.isExact || count.atLeast == difference.inserted.size();
        }
        // PostgreSQL counts an update like an insert, but the row keeps the lock of the update in its xmax.
        return insert.dialect == Dialect.MYSQL || reader.read(difference.inserted.conditions(insert.dialect).stream()
                .map(row -> row.between("", " AND CAST(xmax AS text) <> '0'")).collect(Collectors.toList()),
                Locking.NONE).size() == 0;
    }
}
