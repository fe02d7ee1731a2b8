package io.holdfast.agent.connection;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.HiddenContext;
import io.holdfast.agent.protocol.AtTables;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Reference;
import io.holdfast.agent.sql.StoredDefinitions;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.logging.Logger;

/** Refuses a statement outside global transactions that depends on the rows of AT tables, which a rollback can still change. Confined to its thread. */
final class OutsideStatements {

    private static final Recent<Boolean> LOGGED = new Recent<>();

    private final Connection connection;
    private final Tokens sql;
    private final boolean isPostgres;
    /** Routines can be recursive. */
    private final Set<Reference> visited = new HashSet<>();

    private OutsideStatements(Connection connection, Tokens sql, boolean isPostgres) {
        this.connection = connection;
        this.sql = sql;
        this.isPostgres = isPostgres;
    }

    static boolean areChecked() {
        return !Waiver.UNLOCKED_TABLES.listsAll() && AtTables.areKnown() && !HiddenContext.isEntered()
                && !Scope.AT_MAINTENANCE.isEntered() && !Scope.INTERNAL.isEntered() && !ClientReads.readsMetadata();
    }

    static void check(Connection connection, String text, boolean isPostgres) throws Exception {
        Completion leave = Scope.INTERNAL.enter();
        try {
            for (Tokens sql : Tokens.split(text, isPostgres)) {
                new OutsideStatements(connection, sql, isPostgres).check();
            }
        } finally {
            leave.run();
        }
    }

    private void check() throws SQLException {
        boolean isWrite = sql.is(0, "insert", "update", "delete", "replace", "merge");
        if (!isWrite && !sql.is(0, "table", "copy", "call", "{") && !sql.contains("select")
                || !sql.contains("(") && !sql.contains("call") && Tables.of(sql).isEmpty()) {
            return;
        }
        Effect effect = isWrite ? Effect.WRITE : Effect.of(sql) == Effect.NONE ? Effect.NONE : Effect.LOCK;
        List<Reference> references = Reference.in(sql, Objects.toString(connection.getCatalog(), ""), effect);
        boolean onlyAddsRows = sql.is(0, "insert") && !sql.contains("update");
        for (int i = onlyAddsRows ? 1 : 0; i < references.size(); i++) {
            check(references.get(i), "");
        }
    }

    /** @param path empty, or names the view or routine of the statement that uses the reference */
    private void check(Reference reference, String path) throws SQLException {
        if (TableAccess.isWaived(reference.name) || !visited.add(reference)) {
            return;
        }
        if (reference.kind == Reference.Kind.TABLE && reference.effect != Effect.WRITE
                && SuspendedSessions.areInUse()) {
            throw refusal("the table " + reference.name
                    + " is read in the session of a suspended transaction, which would keep its undecided values."
                    + " Give the read its own local transaction, with Spring's REQUIRES_NEW");
        }
        if (isDeclared(reference)) {
            return;
        }
        if (reference.kind == Reference.Kind.TABLE && AtTables.include(reference.database, reference.name)) {
            throw refusal(describe(reference, path));
        }
        if (sql.readsDiagnostics()) {
            // A query of the catalog would change its result.
            return;
        }
        for (Reference used : StoredDefinitions.usedBy(reference, connection, isPostgres)) {
            if (used.kind != Reference.Kind.UNKNOWN_TABLES) {
                check(used, path.isEmpty() ? " through " + reference.name : path);
            } else if (AtTables.existIn(used.database)) {
                throw refusal(reference.name
                        + " runs outside a global transaction, and may use undecided rows, because its"
                        + " definition is hidden or builds SQL. If its results do not depend on AT tables, list it in "
                        + Waiver.UNLOCKED_TABLES.property());
            }
        }
    }

    private static boolean isDeclared(Reference reference) {
        if (reference.kind != Reference.Kind.TABLE) {
            return false;
        }
        return (reference.effect == Effect.NONE || Waiver.SHARED_TABLES.lists(reference.name))
                && (reference.effect == Effect.WRITE || Waiver.UNCOMMITTED_READS.lists(reference.name));
    }

    private static String describe(Reference table, String path) {
        if (table.effect == Effect.WRITE) {
            // A rollback notices a foreign write only in the columns that it restores.
            return "a write outside a global transaction" + path + " depends on rows of the AT table " + table.name
                    + ", which may be rolled back later. Lock them under @GlobalLock or in a global transaction. If no AT branch uses"
                    + " those rows, list the table in " + Waiver.SHARED_TABLES.property();
        }
        String read = "the AT table " + table.name + " is read outside a global transaction" + path;
        if (table.effect == Effect.LOCK && !Waiver.SHARED_TABLES.lists(table.name)) {
            return read + ", where a lock does not wait for undecided writes."
                    + " Give this thread its own @GlobalLock, which tasks and called services do not inherit. "
                    + Waiver.UNCOMMITTED_READS.property() + " covers only plain reads";
        }
        return read + ", so the result can include writes that are rolled back later."
                + " Read it with FOR UPDATE in the transaction or under @GlobalLock. If such reads only display data, list it in "
                + Waiver.UNCOMMITTED_READS.property();
    }

    /** There is no transaction to veto, so only the log shows an exception that a task or listener discards. */
    private static SQLException refusal(String reason) {
        SQLException refusal = new SQLException(Veto.refuse(reason));
        if (LOGGED.add(reason, true)) {
            Logger.getLogger(OutsideStatements.class.getName()).severe(refusal.getMessage());
        }
        return refusal;
    }
}
