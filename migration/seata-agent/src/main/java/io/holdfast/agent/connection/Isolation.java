package io.holdfast.agent.connection;

import io.holdfast.agent.handoff.LostXid;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.ReadingRoutines;
import io.holdfast.agent.sql.StoredDefinitions;
import io.holdfast.agent.sql.TableReferences;
import io.holdfast.agent.sql.Tokens;
import io.holdfast.agent.sql.Upsert;
import io.holdfast.agent.sql.Views;
import io.holdfast.agent.table.ImplicitRoutines;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one statement from depending on rows that it has not locked. In AT mode, those can have undecided values. In XA mode and behind a
 * fence, they can lack the writes of a local transaction that has already ended. Confined to its thread.
 */
final class Isolation {

    /** It has the generic SQLSTATE. */
    private static final int MYSQL_CHECK_VIOLATION = 3819;

    private final Connection connection;
    private final TableAccess access;
    private final Tokens sql;
    private final Effect effect;
    private final boolean isPostgres;
    private final Participation mode = Participation.current();

    private Isolation(Connection connection, Tokens sql, boolean isPostgres) {
        this.connection = connection;
        this.sql = sql;
        this.isPostgres = isPostgres;
        access = new TableAccess(connection, isPostgres);
        effect = Effect.of(sql);
    }

    /** Returns the check of the statement's result, if it needs one. */
    static @Nullable Completion check(Call call, Connection connection, String text, boolean isPostgres)
            throws Exception {
        if (Waiver.UNLOCKED_TABLES.listsAll() && !XaWrites.areHiddenIn(connection)
                || !ApplicationStatement.recognize(connection)) {
            return null;
        }
        Completion leave = Scope.INTERNAL.enter();
        try {
            List<Tokens> statements = Tokens.split(text, isPostgres);
            List<Completion> resultChecks = new ArrayList<>();
            for (Tokens sql : statements) {
                Optional.ofNullable(new Isolation(connection, sql, isPostgres).before(call,
                        statements.size() == 1 ? text : null)).ifPresent(resultChecks::add);
            }
            return () -> {
                // Among several statements, a result cannot be attributed to one, so a failure counts for each.
                if (statements.size() == 1 || call.failure() != null) {
                    for (Completion resultCheck : resultChecks) {
                        resultCheck.run();
                    }
                }
            };
        } finally {
            leave.run();
        }
    }

    private @Nullable Completion before(Call call, @Nullable String text) throws SQLException {
        if (effect == Effect.END) {
            HeldLocks.release(connection);
            return null;
        }
        if (sql.is(0, "show", "set") && !sql.contains("(") && !sql.contains("select")) {
            return null;
        }
        List<String> tables = TableReferences.in(sql);
        if (mode == Participation.ACTION || mode == Participation.NONE) {
            checkWithoutLocks(new ArrayList<>(tables));
            FencedWork fence = FencedWork.running();
            return fence == null ? null : checkFenced(call, tables, text, fence);
        }
        if (sql.is(0, "do", "execute", "begin", "handler", "refresh")) {
            throw new SQLException(Veto
                    .refuse("a block or an EXECUTE hides the tables that it reads. Send its statements separately"));
        }
        if (XaWrites.areHiddenIn(connection)) {
            requireNoHiddenWritesBehind();
        }
        List<String> triggered = effect == Effect.WRITE ? triggeredBy(tables) : Collections.emptyList();
        String target = locksFirstOf(tables) ? tables.remove(0) : null;
        tables.addAll(ReadingRoutines.in(sql, connection, isPostgres));
        requireReadable(tables);
        for (String routine : triggered) {
            access.requireReadable(routine, "runs with this write and may read without a lock", "Remove it");
        }
        if (target == null) {
            return null;
        }
        requireWritable(target, text);
        if (mode == Participation.AT && effect == Effect.LOCK && !TableAccess.isWaived(target)) {
            Tables.claimLock(connection, target);
        }
        ParentLocks parents = new ParentLocks(connection, access);
        if (mode == Participation.XA && !isPostgres && effect == Effect.WRITE && !access.isCovered(target)) {
            parents.acquire(target, sql, text, XaParameters.running(call.name().endsWith("Batch")));
        }
        return () -> {
            after(call, target);
            if (call.failure() == null) {
                parents.complete();
            }
        };
    }

    private void requireNoHiddenWritesBehind() throws SQLException {
        XaWrites.resolve(connection, isPostgres);
        for (String table : StoredDefinitions.tablesBehind(sql, connection)) {
            if (XaWrites.areHiddenIn(connection, table)) {
                throw new SQLException(Veto.refuse(TableAccess.describeHiddenWrites(table,
                        "is used through a view, trigger or routine")));
            }
        }
    }

    /** For an action, and for a task without the xid of its transaction. */
    private void checkWithoutLocks(List<String> tables) throws SQLException {
        tables.removeIf(TableAccess::isWaived);
        for (String table : tables) {
            if (mode == Participation.ACTION) {
                Tables.claim(connection, table, mode);
            } else {
                LostXid.refuseRead(table
                        + " is read without a lock by a task of a global transaction. Lock it on the thread of the transaction,"
                        + " or list it in " + Waiver.UNLOCKED_TABLES.property());
            }
        }
    }

    /** Searches are allowed, because phase 2 has to find its reservations. They miss the rows that another method inserts or makes match. */
    private @Nullable Completion checkFenced(Call call, List<String> tables, @Nullable String text, FencedWork fence)
            throws SQLException {
        String target = locksFirstOf(tables) && (effect == Effect.WRITE || fence.uses(connection))
                ? tables.remove(0)
                : null;
        requireReadable(tables);
        if (target == null) {
            return null;
        }
        access.requireOwner(target, effect);
        if (!access.isCovered(target) && Views.namedIn(sql, connection).contains(target)) {
            throw access.refuse(target, "is a view, which can read rows that it does not lock", "Use its base tables");
        }
        if (isInsertion() || sql.is(0, "update") && !fence.phase.isSecond()) {
            for (Optional<String> selection : fence.selectionsOf(target)) {
                if (!selection.isPresent() || !access.selectsByKey(selection.get())) {
                    throw access.refuse(target,
                            "is searched before a write, which locks only the rows that match",
                            "Select one row by a unique key, without a function");
                }
            }
        }
        boolean followsMiss = isInsertion() && fence.hasMissed(target) && !access.isCovered(target);
        if (followsMiss && Upsert.of(sql).replacesValues()) {
            throw refuseLateDuplicate(target);
        }
        if (isInsertion()) {
            fence.noteInsertion(target);
        } else if (!access.isCovered(target)) {
            if (effect == Effect.LOCK && fence.hasInserted(target) && (text == null || !access.selectsByKey(text))) {
                throw access.refuse(target, "is searched after an insertion, which misses the insertions of others",
                        "Select one row by a unique key, without a function");
            }
            fence.selectionsOf(target).add(Optional.ofNullable(text));
        }
        return () -> {
            if (call.failure() != null || !fence.uses(connection)) {
                return;
            }
            if (hasMatched(call)) {
                HeldLocks.add(connection, target, isInsertion());
            } else if (effect == Effect.LOCK || sql.is(0, "update")) {
                fence.noteMiss(target);
                // A conditional update of phase 2 can miss a locked row, and its refusal would be repeated forever.
                if (effect == Effect.LOCK || !fence.phase.isSecond()) {
                    HeldLocks.noteMiss(connection, target);
                }
            } else if (followsMiss && sql.skipsDuplicates()) {
                throw refuseLateDuplicate(target);
            }
        };
    }

    private void requireReadable(List<String> tables) throws SQLException {
        for (String table : tables) {
            if (effect == Effect.WRITE && sql.is(0, "merge", "with", "copy")) {
                access.requireReadable(table, "is used by a MERGE, COPY or writing WITH, whose locks are unknown",
                        "Use a plain INSERT, UPDATE or DELETE");
            } else {
                access.requireReadable(table);
                access.requireNoPrefetch(table, sql);
            }
        }
    }

    private SQLException refuseLateDuplicate(String table) {
        return access.refuse(table,
                "had no row for a locking read or an update, and a later insertion ignores a duplicate",
                "Use a plain INSERT");
    }

    /** A shared lock does not exclude another reader that is about to write, and no lock extends to a nested query. */
    private boolean locksFirstOf(List<String> tables) {
        return effect == Effect.LOCK
                ? tables.size() == 1 && sql.is(0, "select") && sql.count("select") == 1
                        && (sql.contains("for", "update") || sql.contains("key", "update"))
                : !tables.isEmpty() && (isInsertion() || sql.is(0, "update", "delete"));
    }

    private List<String> triggeredBy(List<String> tables) throws SQLException {
        List<String> routines = new ArrayList<>();
        for (String table : tables) {
            routines.addAll(ImplicitRoutines.of(table, connection, isPostgres));
        }
        return routines;
    }

    private void requireWritable(String table, @Nullable String text) throws SQLException {
        access.requireOwner(table, effect);
        if (access.isCovered(table)) {
            return;
        }
        if (sql.skipsDuplicates()
                && (text == null || !isInsertion() || sql.contains("select") || sql.contains(")", ",", "("))) {
            throw access.refuse(table, "may have duplicates that a statement skips without a lock",
                    "Insert one row at a time");
        }
        if (!isInsertion() && (text == null || !access.selectsByKey(text))) {
            throw access.refuse(table, "is searched, which locks only the rows that match",
                    text == null
                            ? "Send one statement at a time, or batch a PreparedStatement"
                            : "Select one row by a unique key, without a function");
        }
        if (mode == Participation.AT && text != null) {
            access.requireReliableVersion(table, text);
        }
    }

    private void after(Call call, String table) throws SQLException {
        boolean isProtected = access.isCovered(table);
        Throwable failure = call.failure();
        if (failure != null) {
            // A key of an owned table can conflict with the undecided row of another owner.
            boolean isReliable = mode == Participation.AT ? TableAccess.isWaived(table) : isProtected;
            if (!isReliable && failure instanceof SQLException
                    && dependsOnRows((SQLException) failure)) {
                afterViolation(table, (SQLException) failure);
            }
        } else if (hasMatched(call)) {
            if (keepsGlobalLock()) {
                HeldLocks.add(connection, table, isInsertion());
            }
        } else if (isProtected) {
            if (effect == Effect.LOCK && keepsGlobalLock()) {
                HeldLocks.noteMiss(connection, table);
            }
        } else if (!isInsertion() || sql.skipsDuplicates() || Upsert.of(sql).isConditional()) {
            String xid = Seata.xid();
            String reason = access.describe(table,
                    "had no confirmed match for a statement, which has thus locked nothing",
                    xid == null
                            ? "A job can skip the row and try it in its next run. Otherwise roll back"
                            : "Roll back in that case");
            // The application can still throw its own exception, such as for insufficient funds.
            if (xid == null || !GlobalBoundaries.preventCommit(xid, reason)) {
                throw new SQLException(Veto.refuse(reason));
            }
        }
    }

    /** A constraint violation or a data exception, by which an unsigned column rejects an overdraft. */
    static boolean dependsOnRows(SQLException failure) {
        return String.valueOf(failure.getSQLState()).matches("2[23]...")
                || failure.getErrorCode() == MYSQL_CHECK_VIOLATION;
    }

    /** An AT update requests its global lock only at the local commit. Until then, an earlier holder can undo owned rows. */
    private boolean keepsGlobalLock() throws SQLException {
        return mode == Participation.XA
                ? Scope.XA_TEMPLATE.isEntered()
                : Scope.AT_TEMPLATE.isEntered() && !connection.getAutoCommit()
                        && (effect == Effect.LOCK || isInsertion());
    }

    private void afterViolation(String table, SQLException violation) throws SQLException {
        String reason = access.describe(table,
                "has a constraint that has rejected a write (SQLSTATE " + violation.getSQLState() + ")",
                "Do not rely on the violation");
        if (mode == Participation.XA) {
            // The conflicting row is committed, but does not stay locked.
            GlobalBoundaries.preventCommit(Objects.requireNonNull(Seata.xid()), reason);
            return;
        }
        // Without a cause, no framework presents this as a duplicate, which callers take for earlier success.
        SQLException refusal = new SQLException(Veto.refuse(reason));
        refusal.addSuppressed(violation);
        throw refusal;
    }

    private boolean hasMatched(Call call) throws SQLException {
        if (effect == Effect.LOCK) {
            return !RowCounts.mayHaveMissed(call, sql);
        }
        return RowCounts.of(call)
                .allMatch(count -> count > 0
                        || count == Statement.SUCCESS_NO_INFO && isInsertion() && !sql.skipsDuplicates());
    }

    private boolean isInsertion() {
        return sql.is(0, "insert", "replace", "create");
    }
}
