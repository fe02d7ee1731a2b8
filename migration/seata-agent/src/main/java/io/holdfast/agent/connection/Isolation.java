package io.holdfast.agent.connection;

import io.holdfast.agent.handoff.LostXid;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.ReadingRoutines;
import io.holdfast.agent.sql.RecentVerdicts;
import io.holdfast.agent.sql.TableReferences;
import io.holdfast.agent.sql.Tokens;
import io.holdfast.agent.statement.RowSelection;
import io.holdfast.agent.table.Catalog;
import io.holdfast.agent.table.ImplicitRoutines;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one AT or XA statement from depending on rows that it has not locked. In AT mode, those can have undecided values. In XA mode, they
 * can lack the writes of a local transaction that has already ended. Confined to its thread.
 */
final class Isolation {

    private static final RecentVerdicts<List<List<String>>> UNIQUE_KEYS = new RecentVerdicts<>();
    private static final String CONSTRAINT_VIOLATION = "23";

    private final Connection connection;
    private final Tokens sql;
    private final Effect effect;
    private final boolean isPostgres;
    private final Participation mode = Participation.current();

    private Isolation(Connection connection, Tokens sql, boolean isPostgres) {
        this.connection = connection;
        this.sql = sql;
        this.isPostgres = isPostgres;
        effect = Effect.of(sql);
    }

    /** Returns the check of the statement's result, if it needs one. */
    static @Nullable Completion check(Call call, Connection connection, String text, boolean isPostgres)
            throws Exception {
        if (Waiver.UNLOCKED_TABLES.listsAll() || !ApplicationStatement.recognize(connection)) {
            return null;
        }
        Completion leave = Scope.INTERNAL.enter();
        try {
            List<Tokens> statements = Tokens.split(text, isPostgres);
            Completion afterwards = null;
            for (Tokens sql : statements) {
                // Among several statements, a result cannot be attributed to one.
                afterwards = new Isolation(connection, sql, isPostgres).before(call,
                        statements.size() == 1 ? text : null);
            }
            return statements.size() == 1 ? afterwards : null;
        } finally {
            leave.run();
        }
    }

    private @Nullable Completion before(Call call, @Nullable String text) throws SQLException {
        if (effect == Effect.END) {
            HeldLocks.release(connection);
            return null;
        }
        if (sql.is(0, "show") || sql.is(0, "set") && !sql.contains("(")) {
            return null;
        }
        List<String> tables = TableReferences.in(sql);
        if (mode == Participation.ACTION || mode == Participation.NONE) {
            checkWithoutLocks(tables);
            return null;
        }
        if (sql.is(0, "do", "execute", "begin", "handler", "refresh")) {
            throw new SQLException(Veto
                    .refuse("a block or an EXECUTE hides the tables that it reads. Send its statements separately"));
        }
        List<String> triggered = effect == Effect.WRITE ? triggeredBy(tables) : Collections.emptyList();
        String target = locksFirstOf(tables) ? tables.remove(0) : null;
        tables.addAll(ReadingRoutines.in(sql, connection, isPostgres));
        for (String table : tables) {
            requireReadable(table, "is read without a lock", "Read it by a unique key with FOR UPDATE");
        }
        for (String routine : triggered) {
            requireReadable(routine, "runs with this write and may read without a lock", "Remove it");
        }
        if (target == null) {
            return null;
        }
        requireWritable(target, text);
        return () -> after(call, target);
    }

    /** For an action, and for a task without the xid of its transaction. */
    private void checkWithoutLocks(List<String> tables) throws SQLException {
        tables.removeIf(Isolation::isWaived);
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

    /** A shared lock does not exclude another reader that is about to write. */
    private boolean locksFirstOf(List<String> tables) {
        return effect == Effect.LOCK
                ? tables.size() == 1 && (sql.contains("for", "update") || sql.contains("key", "update"))
                : !tables.isEmpty() && (isInsertion() || sql.is(0, "update", "delete"));
    }

    private List<String> triggeredBy(List<String> tables) throws SQLException {
        List<String> routines = new ArrayList<>();
        for (String table : tables) {
            routines.addAll(ImplicitRoutines.of(table, connection, isPostgres));
        }
        return routines;
    }

    private void requireReadable(String table, String problem, String remedy) throws SQLException {
        if (isWaived(table)) {
            return;
        }
        if (!isOwnerLocked(table)) {
            throw new SQLException(Veto.refuse(describe(table, problem, remedy)));
        }
        requireNoSnapshot(table);
    }

    private void requireNoSnapshot(String table) throws SQLException {
        if (connection.getTransactionIsolation() != Connection.TRANSACTION_READ_COMMITTED) {
            throw new SQLException(Veto.refuse("a read of " + table
                    + " can return a snapshot from before the lock of its owner. Use READ COMMITTED"));
        }
    }

    private void requireWritable(String table, @Nullable String text) throws SQLException {
        if (isWaived(table)) {
            return;
        }
        if (isOwnerLocked(table)) {
            if (isPostgres) {
                // Unlike those of InnoDB, its writes and locking reads search the snapshot.
                requireNoSnapshot(table);
            }
        } else if (effect == Effect.WRITE && Waiver.ownerOf(table).isPresent()) {
            throw new SQLException(Veto.refuse(describe(table, "is written without the lock of its owner", "")));
        } else if (skipsDuplicates()
                && (text == null || !isInsertion() || sql.contains("select") || sql.contains(")", ",", "("))) {
            throw new SQLException(Veto.refuse(describe(table,
                    "may have duplicates that a statement skips without a lock", "Insert one row at a time")));
        } else if (!isInsertion() && (text == null || !selectsByKey(text))) {
            throw new SQLException(Veto.refuse(describe(table, "is searched, which locks only the rows that match",
                    text == null
                            ? "Send one statement at a time, or batch a PreparedStatement"
                            : "Select one row by a unique key, without a function")));
        }
    }

    private boolean selectsByKey(String text) throws SQLException {
        RowSelection selection = RowSelection.of(text, isPostgres).orElse(null);
        return selection != null && UNIQUE_KEYS.get(Arrays.asList(connection.getMetaData().getURL(), selection.table),
                () -> Catalog.of(connection, isPostgres).uniqueKeys(selection.table)).stream()
                .anyMatch(selection::determines);
    }

    private void after(Call call, String table) throws SQLException {
        boolean isProtected = isWaived(table) || isOwnerLocked(table);
        Throwable failure = call.failure();
        if (failure != null) {
            if (!isProtected && failure instanceof SQLException
                    && String.valueOf(((SQLException) failure).getSQLState()).startsWith(CONSTRAINT_VIOLATION)) {
                afterViolation(table, failure);
            }
        } else if (hasMatched(call)) {
            if (keepsGlobalLock()) {
                HeldLocks.add(connection, table);
            }
        } else if (!isProtected && (!isInsertion() || skipsDuplicates())) {
            String reason = describe(table, "had no confirmed match for a statement, which has thus locked nothing",
                    "Roll back in that case");
            String xid = Seata.xid();
            if (xid == null) {
                throw new SQLException(Veto.refuse(reason));
            }
            // The application can still throw its own exception, such as for insufficient funds.
            GlobalBoundaries.preventCommit(xid, reason);
        }
    }

    /** An AT update requests its global lock only at the local commit. Until then, an earlier holder can undo owned rows. */
    private boolean keepsGlobalLock() throws SQLException {
        return mode == Participation.XA
                ? Scope.XA_TEMPLATE.isEntered()
                : Scope.AT_TEMPLATE.isEntered() && !connection.getAutoCommit()
                        && (effect == Effect.LOCK || isInsertion());
    }

    private void afterViolation(String table, Throwable violation) throws SQLException {
        String reason = describe(table, "has a constraint that has rejected a write", "Do not rely on the violation");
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
        Object result = call.result();
        if (result instanceof Boolean) {
            Statement statement = (Statement) call.target();
            result = (Boolean) result ? statement.getResultSet() : Integer.valueOf(statement.getUpdateCount());
        }
        if (result instanceof ResultSet) {
            return ((ResultSet) result).isBeforeFirst();
        }
        if (result instanceof int[]) {
            return IntStream.of((int[]) result)
                    .allMatch(count -> count > 0
                            || count == Statement.SUCCESS_NO_INFO && isInsertion() && !skipsDuplicates());
        }
        return result instanceof Number && ((Number) result).longValue() > 0;
    }

    private boolean skipsDuplicates() {
        return sql.is(1, "ignore") || sql.is(2, "ignore") || sql.contains("do", "nothing");
    }

    private boolean isInsertion() {
        return sql.is(0, "insert", "replace", "create");
    }

    private boolean isOwnerLocked(String table) {
        return Waiver.ownerOf(table).filter(owner -> HeldLocks.include(connection, owner)).isPresent();
    }

    private static boolean isWaived(String name) {
        return Waiver.UNLOCKED_TABLES.lists(name) || Waiver.UNMANAGED_TABLES.lists(name)
                || Waiver.UNMANAGED_FUNCTIONS.lists(name);
    }

    private String describe(String table, String problem, String remedy) {
        return table + " " + problem + ", so the result can "
                + (mode == Participation.AT ? "depend on undecided" : "miss prepared") + " writes. "
                + Waiver.ownerOf(table)
                        .map(owner -> "First lock the row of " + owner + " with FOR UPDATE in this local transaction")
                        .orElse(remedy + ", or list it in " + Waiver.OWNED_TABLES.property() + " or "
                                + Waiver.UNLOCKED_TABLES.property());
    }
}
