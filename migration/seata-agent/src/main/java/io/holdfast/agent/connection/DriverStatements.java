package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.isPublic;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.holdfast.agent.handoff.LostXid;
import io.holdfast.agent.handoff.MisplacedXid;
import io.holdfast.agent.handoff.RpcHandler;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.AbortingErrors;
import io.holdfast.agent.sql.CatalogConnection;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import io.holdfast.agent.sql.WritingFunctions;
import io.holdfast.agent.table.Catalog;
import io.holdfast.agent.table.DurableCommits;
import io.holdfast.agent.table.StorageEngines;
import io.holdfast.agent.table.UnloggedTables;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks statements where they reach the driver, so that no pool, wrapper or JDBC method can avoid the check. */
final class DriverStatements {

    private static final String SELECT = "select";

    private DriverStatements() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(Driver.statements(), isPublic().and(namedOneOf("execute", "executeQuery", "executeUpdate",
                        "executeLargeUpdate", "executeBatch", "executeLargeBatch")),
                        call -> execute(call, ((Statement) call.target()).getConnection())),
                Hook.on(named("org.postgresql.copy.CopyManager"),
                        namedOneOf("copyIn", "copyOut", "copyDual").and(takesArguments(String.class)),
                        call -> execute(call, (Connection) Members.field(call.target(), "connection"))));
    }

    /** @param connection null for the closed statements of some drivers */
    private static @Nullable Completion execute(Call call, @Nullable Connection connection) throws Exception {
        if (connection == null || Scope.INTERNAL.isInnermost() || Scope.PROXY.isInnermost()
                || CatalogConnection.isInUse()) {
            return null;
        }
        if (BranchDecision.isAtRollback()) {
            Reconnects undoing = Reconnects.requireSameSession(connection, Driver.of(call.type()));
            return undoing == null
                    ? null
                    : Scope.INTERNAL.enter(() -> undoing.afterStatement(connection, call.failure()));
        }
        SagaFences.noteStatement(connection);
        Participation participation = Participation.current();
        if (participation == Participation.NONE && !ForwardedXid.isIgnored() && !LostXid.isPresent()
                && FencedWork.running() == null && !canMixWithBranch(call, connection)) {
            return checkOutside(call, connection);
        }
        boolean isPostgres = Driver.of(call.type()) == Driver.POSTGRESQL;
        Reconnects session = Reconnects.requireSameSession(connection, Driver.of(call.type()));
        String text = sqlOf(call);
        if (isPostgres
                && (participation == Participation.ACTION || FencedWork.isOn(connection)
                        || Scope.XA_TEMPLATE.isEntered())
                && locksTables(text)) {
            return Scope.INTERNAL.enter();
        }
        List<Tokens> statements = Tokens.split(text, isPostgres);
        List<Completion> resultChecks = new ArrayList<>();
        if (participation == Participation.XA || participation == Participation.ACTION) {
            // The remedies of the later checks would not help with an AT table.
            checkOutside(call, connection);
        }
        for (Tokens sql : statements) {
            boolean hidesWrite = (participation == Participation.ACTION || FencedWork.running() != null)
                    && sql.is(0, SELECT, "with", "values", "set")
                    && writingFunction(connection, sql, isPostgres) != null;
            Effect effect = hidesWrite ? Effect.WRITE : Effect.of(sql);
            if (participation != Participation.NONE) {
                DurableCommits.requireUnchanged(sql, text);
                if (!isPostgres) {
                    IsolationChanges.check(connection, sql, effect);
                } else if (sql.contains("set_config", "(")) {
                    // A parameter can name the setting.
                    resultChecks.add(() -> recheckDurability(call, connection));
                }
            }
            check(connection, sql, effect, participation);
            StepCalls.noteStatement(sql, effect);
            if (participation == Participation.XA) {
                XaVisibility.check(connection, sql, effect);
            } else if (effect == Effect.NONE && ForwardedXid.isIgnored()) {
                XaVisibility.checkOutsideBranch(connection, ForwardedXid.unbound().get(), sql);
            }
            Optional.ofNullable(FencedWork.countRows(call, connection, text, effect, isPostgres))
                    .ifPresent(resultChecks::add);
            // The row of the fence has a check of its own.
            boolean isFenced = FencedWork.isOn(connection);
            FencedWork.check(connection, sql, effect, isPostgres);
            if (effect == Effect.WRITE && !isPostgres && FencedWork.isOn(connection)
                    && !Tables.areUnmanaged(sql)) {
                requireTransactionalEngine(connection, sql);
            }
            if (effect == Effect.WRITE && isPostgres && (isFenced || participation == Participation.XA)) {
                requireLoggedTable(connection, sql);
            }
            if (participation != Participation.NONE || FencedWork.isOn(connection) || LostXid.isPresent()) {
                refuseDiagnostics(sql);
            }
            if (effect == Effect.WRITE) {
                resultChecks.add(() -> RetriedWork.noteWrite(call));
            }
            if (effect == Effect.WRITE && participation != Participation.AT && Seata.xid() != null) {
                requireDurableCommits(connection, isPostgres);
                RoutedActions.beforeWrite();
            } else if (effect == Effect.WRITE && (PhaseTwo.current().isPresent() || isFenced)) {
                requireDurableCommits(connection, isPostgres);
            }
            if ((effect == Effect.WRITE || effect == Effect.LOCK) && !isPostgres) {
                // A streamed result would report its deadlock after this call.
                ((Statement) call.target()).setFetchSize(0);
            }
            if (participation == Participation.AT || LostXid.isPresent()
                    || participation == Participation.XA && !Scope.XA_TEMPLATE.isEntered()) {
                requireNoWritingFunction(connection, sql, isPostgres);
            }
        }
        if (participation != Participation.NONE || LostXid.isPresent() || FencedWork.running() != null) {
            Optional.ofNullable(Isolation.check(call, connection, text, isPostgres)).ifPresent(resultChecks::add);
        }
        if (participation == Participation.NONE) {
            Optional.ofNullable(checkOutside(call, connection)).ifPresent(resultChecks::add);
        }
        if (!isPostgres) {
            Optional.ofNullable(FencedWork.encloseProcedures(call, connection, statements))
                    .ifPresent(resultChecks::add);
        }
        return Scope.INTERNAL.enter(() -> {
            Throwable failure = call.failure();
            if (session != null) {
                session.afterStatement(connection, failure);
            }
            if (!isPostgres && AbortingErrors.include(failure) && !connection.getAutoCommit()) {
                LocalTransaction.markAborted(connection);
            }
            for (Completion resultCheck : resultChecks) {
                resultCheck.run();
            }
        });
    }

    private static @Nullable Completion checkOutside(Call call, Connection connection) throws Exception {
        return OutsideStatements.areChecked()
                ? OutsideStatements.check(call, connection, sqlOf(call), Driver.of(call.type()) == Driver.POSTGRESQL)
                : null;
    }

    /** No check may precede such a statement, because its query would take PostgreSQL's snapshot before the lock. */
    private static boolean locksTables(String text) throws SQLException {
        List<Tokens> statements = Tokens.split(text, true);
        long locks = statements.stream().filter(sql -> sql.is(0, "lock")).count();
        if (locks > 0 && locks < statements.size()) {
            throw new SQLException(
                    Veto.refuse("send LOCK TABLE apart from other statements, whose checks would precede it"));
        }
        return locks > 0;
    }

    /** Spares most statements outside global transactions the analysis of their SQL. */
    private static boolean canMixWithBranch(Call call, Connection connection) throws SQLException {
        if (connection.getAutoCommit()) {
            return false;
        }
        LocalTransaction transaction = LocalTransaction.on(connection);
        if (transaction != null) {
            return transaction.hasUndoItems();
        }
        return Scope.AT_TEMPLATE.isInnermost() && !sqlOf(call).regionMatches(true, 0, SELECT, 0, SELECT.length());
    }

    private static String sqlOf(Call call) {
        return call.arguments().length == 0
                ? Driver.of(call.type()).storedSql((Statement) call.target())
                : Objects.toString(call.arguments()[0], "");
    }

    private static void check(Connection connection, Tokens sql, Effect effect, Participation participation)
            throws SQLException {
        if (participation != Participation.NONE && sql.is(0, "set") && sql.is(1, "statement")) {
            throw new SQLException(Veto.refuse(
                    "SET STATEMENT hides its statement from the checks. Use a query timeout or a session variable"));
        }
        if (effect == Effect.NONE) {
            return;
        }
        if (effect == Effect.END) {
            if (participation == Participation.XA && sql.is(0, "set") && Scope.XA_TEMPLATE.isEntered()) {
                throw new SQLException(Veto.refuse("SET autocommit would outlast its XA branch. Call setAutoCommit()"));
            }
            if ((Scope.XA_TEMPLATE.isEntered()
                    || participation == Participation.ACTION && (sql.contains("to") || !FencedWork.isOn(connection)))
                    && sql.is(0, "rollback")) {
                LocalRollbacks.toSavepoint();
            }
            if (participation == Participation.XA && !Scope.XA_TEMPLATE.isEntered()
                    && sql.is(0, "commit", "rollback", "end", "abort")
                    && !sql.contains("prepared") && !sql.contains("to")) {
                throw new SQLException(Veto.refuse(
                        "a statement past Seata's proxy could end an XA branch. Use the methods of the connection"));
            }
            LocalTransaction transaction = LocalTransaction.on(connection);
            if (transaction != null && transaction.hasUndoItems()) {
                throw transaction.refuseBypass(connection);
            }
            return;
        }
        if (ForwardedXid.isIgnored() && !Tables.areUnmanaged(sql)) {
            ForwardedXid.requireBound(SQLException::new);
        }
        if (effect == Effect.WRITE) {
            LostXid.refuseUnfencedWrite(() -> Tables.areUnmanaged(sql));
            refuseInheritedTcc(sql);
            StepCalls.checkWrite(sql);
        }
        if (effect == Effect.WRITE && LostXid.isPresent() && !Tables.areUnmanaged(sql)) {
            LostXid.refuse("a write" + Tables.of(sql).stream().findFirst().map(table -> " of " + table).orElse(""),
                    SQLException::new);
        }
        if (MisplacedXid.isPresent() && !Tables.areUnmanaged(sql)) {
            MisplacedXid.refuse("a write or lock", SQLException::new);
        }
        boolean isAt = participation == Participation.AT;
        if (isAt && !Scope.AT_TEMPLATE.isEntered()
                || participation == Participation.XA && !Scope.XA_TEMPLATE.isEntered()) {
            requireUnmanaged(sql, effect, participation);
            return;
        }
        if (participation == Participation.ACTION || isAt && effect == Effect.WRITE) {
            Tables.claim(connection, sql, participation);
        }
        if (effect == Effect.WRITE && !Scope.XA_TEMPLATE.isEntered() && !connection.getAutoCommit()) {
            LocalTransaction transaction = LocalTransaction.addWrite(connection,
                    isAt ? ProxyConnections.currentBuffer() : null);
            if (isAt) {
                ProxyConnections.noteWrite(transaction);
            }
        }
        if (effect == Effect.WRITE && participation == Participation.ACTION) {
            OwnFence.checkWrite(connection, sql);
        }
    }

    private static void refuseInheritedTcc(Tokens sql) throws SQLException {
        if (RpcHandler.hasOnlyInheritedTcc() && !Tables.areUnmanaged(sql)) {
            throw new SQLException(
                    Veto.refuse("a write would survive a rollback, because its RPC has passed on the TCC mode of a Try,"
                            + " and thus has no branch. Call this service outside the action, or make it an action. If the caller's Cancel"
                            + " undoes the write, even after a failed Try, set " + Waiver.UNMANAGED_TABLES.property()));
        }
    }

    private static void refuseDiagnostics(Tokens sql) throws SQLException {
        if (sql.readsDiagnostics()) {
            throw new SQLException(
                    Veto.refuse(
                            "ROW_COUNT(), FOUND_ROWS() and @@warning_count can describe a query of the client or the agent."
                                    + " Use the update count of JDBC, or COUNT(*)"));
        }
    }

    private static void requireUnmanaged(Tokens sql, Effect effect, Participation mode) throws SQLException {
        if (Tables.areUnmanaged(sql)) {
            return;
        }
        String remedy = Scope.AT_TEMPLATE.isEntered() || Scope.XA_TEMPLATE.isEntered()
                ? "Do not mix AT and XA data sources in one process"
                : (Seata.xid() == null ? "@GlobalLock needs an AT data source. " : "")
                        + "Get the connection from a proxied data source after the global transaction has begun (set"
                        + " spring.jpa.open-in-view=false), do not unwrap it, and use execute, executeQuery, executeUpdate"
                        + " or executeBatch. For work that a calling state machine compensates, use the propagation NOT_SUPPORTED. For other work that must survive a rollback, do the same or set "
                        + Waiver.UNMANAGED_TABLES.property();
        throw new SQLException(Veto.refuse((effect == Effect.LOCK ? "a locking read" : "a write")
                + Tables.of(sql).stream().findFirst().map(table -> " of " + table).orElse("")
                + " bypasses Seata's " + mode + " proxy. " + remedy));
    }

    private static void requireNoWritingFunction(Connection connection, Tokens sql, boolean isPostgres)
            throws Exception {
        String name = writingFunction(connection, sql, isPostgres);
        if (name == null) {
            return;
        }
        if (Participation.current() == Participation.NONE) {
            LostXid.refuse("a write of the view or function " + name, SQLException::new);
            return;
        }
        throw new SQLException(Veto.refuse("a rollback would not undo the writes of the view or function " + name
                + ". If a function has none, declare it as " + (isPostgres ? "STABLE" : "READS SQL DATA")
                + ". If they may remain, set " + Waiver.UNMANAGED_FUNCTIONS.property()));
    }

    private static @Nullable String writingFunction(Connection connection, Tokens sql, boolean isPostgres)
            throws Exception {
        Completion leave = Scope.INTERNAL.enter();
        try {
            return WritingFunctions.in(sql, connection, isPostgres)
                    .filter(name -> !Waiver.UNMANAGED_FUNCTIONS.lists(name)).findFirst().orElse(null);
        } finally {
            leave.run();
        }
    }

    private static void requireTransactionalEngine(Connection connection, Tokens sql) throws Exception {
        Completion leave = Scope.INTERNAL.enter();
        try {
            String objection = StorageEngines.objectionTo(sql, connection, "a fenced method",
                    Waiver.UNMANAGED_TABLES::lists);
            if (objection != null) {
                throw new SQLException(Veto.refuse(objection));
            }
        } finally {
            leave.run();
        }
    }

    private static void requireLoggedTable(Connection connection, Tokens sql) throws Exception {
        Completion leave = Scope.INTERNAL.enter();
        try {
            if (UnloggedTables.includeTargetOf(sql, connection)) {
                throw new SQLException(Veto.refuse("the table " + Tables.of(sql).get(0)
                        + " is UNLOGGED, so a crash loses its writes. Use SET LOGGED, or list it in "
                        + Waiver.UNMANAGED_TABLES.property()));
            }
        } finally {
            leave.run();
        }
    }

    private static void recheckDurability(Call call, Connection connection) throws Exception {
        Completion leave = Scope.INTERNAL.enter();
        try {
            if (call.failure() == null) {
                DurableCommits.require(Catalog.of(connection, true));
            }
        } finally {
            leave.run();
        }
    }

    private static void requireDurableCommits(Connection connection, boolean isPostgres) throws Exception {
        Completion leave = Scope.INTERNAL.enter();
        try {
            DurableCommits.require(connection, isPostgres);
        } finally {
            leave.run();
        }
    }
}
