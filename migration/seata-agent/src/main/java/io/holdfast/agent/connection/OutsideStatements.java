package io.holdfast.agent.connection;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.handoff.LostXid;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.HiddenContext;
import io.holdfast.agent.protocol.AtTables;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Database;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Reference;
import io.holdfast.agent.sql.StoredDefinitions;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a statement outside AT mode that depends on the rows of AT tables, because it ignores their global locks. It can belong to no
 * transaction, an XA branch or an action. Confined to its thread.
 */
final class OutsideStatements {

    private static final Recent<Boolean> LOGGED = new Recent<>();
    private static final String[] MAINTENANCE = {"alter", "drop", "rename", "comment", "grant", "revoke", "show",
            "describe", "desc",
            "lock", "flush", "check", "optimize", "repair", "vacuum", "reindex", "cluster"};

    private final Connection connection;
    private final Tokens sql;
    private final boolean isPostgres;
    private final Participation mode = Participation.current();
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

    /** Returns the check of the statement's failure, if it needs one. */
    static @Nullable Completion check(Call call, Connection connection, String text, boolean isPostgres)
            throws Exception {
        List<Reference> extended = new ArrayList<>();
        Completion leave = Scope.INTERNAL.enter();
        try {
            int openBlocks = 0;
            for (Tokens sql : Tokens.split(text, isPostgres)) {
                if (openBlocks > 0 || definesCode(sql)) {
                    openBlocks = Math.max(0, openBlocks + sql.openedBlocks());
                } else {
                    new OutsideStatements(connection, sql.withoutSettings(), isPostgres).check(extended);
                }
            }
        } finally {
            leave.run();
        }
        return extended.isEmpty() ? null : OutsideInsertions.follow(call, connection, extended);
    }

    /** Unlike those of a table or a materialized view, its queries do not run yet. */
    private static boolean definesCode(Tokens sql) {
        for (int i = 1; sql.is(0, "create", "alter") && i < sql.size() && !sql.is(i, "table", "materialized"); i++) {
            if (sql.is(i, "view", "procedure", "function", "trigger", "event", "rule", "policy")) {
                return true;
            }
        }
        return false;
    }

    /** @param extended receives the table of a plain insertion */
    private void check(List<Reference> extended) throws SQLException {
        if (StoredDefinitions.areHiddenBy(sql)) {
            checkUses(sql.name(0), StoredDefinitions.hiddenBy(sql, Database.of(connection)), "");
        }
        if (!mayUseRows()) {
            return;
        }
        Effect effect = Effect.of(sql);
        if (effect != Effect.NONE && (effect != Effect.WRITE || !sql.hasWriteKeyword())) {
            effect = Effect.LOCK;
        }
        List<Reference> references = Reference.in(sql, Database.of(connection), effect);
        if (mode == Participation.NONE && sql.is(0, "insert") && !sql.contains("update") && !sql.skipsDuplicates()
                && !references.isEmpty() && !Waiver.ownerOf(references.get(0).name).isPresent()) {
            Reference target = references.remove(0);
            extended.addAll(sql.readsDiagnostics()
                    ? Collections.singleton(target)
                    : StoredDefinitions.withBaseTables(target, connection, isPostgres));
        }
        for (Reference reference : references) {
            check(reference, "");
        }
    }

    /** An unknown command counts, so that no prefix or block hides a statement. */
    private boolean mayUseRows() {
        if (!sql.contains("(") && !sql.contains("call") && Tables.of(sql).isEmpty()) {
            return false;
        }
        if (sql.contains("select")) {
            return true;
        }
        if (sql.is(0, "set")) {
            // A driver sets its system variables while it connects.
            return sql.is(1, "@") && !sql.is(2, "@");
        }
        if (sql.is(0, "create")) {
            return sql.contains("as", "table") || sql.contains("as", "(", "table");
        }
        return sql.is(0, "analyze") ? sql.hasWriteKeyword() : !sql.is(0, MAINTENANCE);
    }

    /** @param path empty, or names the view or routine of the statement that uses the reference */
    private void check(Reference reference, String path) throws SQLException {
        if (TableAccess.isWaived(reference.subject()) || !visited.add(reference)) {
            return;
        }
        if (mode == Participation.NONE && reference.kind == Reference.Kind.TABLE && reference.effect != Effect.WRITE
                && SuspendedSessions.areInUse()) {
            throw refusal("the table " + reference.name
                    + " is read in the session of a suspended transaction, which would keep its undecided values."
                    + " Give the read its own local transaction, with Spring's REQUIRES_NEW");
        }
        if (isDeclared(reference)) {
            return;
        }
        if (reference.kind == Reference.Kind.TABLE
                && AtTables.conflictWith(reference.database, reference.name, reference.effect)) {
            throw refusal(describe(reference, path));
        }
        String owner = Waiver.ownerOf(reference.name).orElse(null);
        if (owner != null && reference.kind == Reference.Kind.TABLE && reference.effect == Effect.WRITE) {
            check(Reference.toTable(reference.database, owner, Effect.WRITE),
                    " through the owned table " + reference.name);
        }
        checkUses(reference.subject(), usesOf(reference), path);
    }

    private List<Reference> usesOf(Reference reference) throws SQLException {
        if (!sql.readsDiagnostics()) {
            return StoredDefinitions.usedBy(reference, connection, isPostgres);
        }
        // A query of the catalog would change its result.
        Optional<List<Reference>> known = StoredDefinitions.lastUsedBy(reference, connection);
        if (!known.isPresent() && reference.kind == Reference.Kind.TABLE && AtTables.existIn(reference.database)) {
            throw refusal(
                    "the agent cannot look up " + reference.name + " without changing ROW_COUNT() or FOUND_ROWS()."
                            + " Read that value in a statement of its own");
        }
        return known.orElse(Collections.emptyList());
    }

    private void checkUses(String user, List<Reference> uses, String path) throws SQLException {
        if (TableAccess.isWaived(user)) {
            return;
        }
        for (Reference used : uses) {
            if (used.kind == Reference.Kind.REMOTE_ROWS) {
                throw refusal("the table " + used.name + path + " keeps its rows in another database, where they may be"
                        + " undecided. If they belong to no AT table, list it in " + Waiver.UNLOCKED_TABLES.property());
            }
            if (used.kind != Reference.Kind.UNKNOWN_TABLES) {
                check(used, path.isEmpty() ? " through " + user : path);
            } else if (AtTables.existIn(used.database)) {
                throw refusal(user + " runs outside AT mode, and may use undecided rows, because its"
                        + " definition is hidden or builds SQL, or a name has Unicode escapes. If its results do not depend on AT tables, list it in "
                        + Waiver.UNLOCKED_TABLES.property());
            }
        }
    }

    private boolean isDeclared(Reference reference) {
        if (reference.kind != Reference.Kind.TABLE) {
            return false;
        }
        if (mode != Participation.NONE) {
            return Waiver.SHARED_TABLES.lists(reference.name);
        }
        return (reference.effect == Effect.NONE || Waiver.SHARED_TABLES.lists(reference.name))
                && (reference.effect == Effect.WRITE || Waiver.UNCOMMITTED_READS.lists(reference.name));
    }

    private String describe(Reference table, String path) {
        if (mode != Participation.NONE) {
            return Tables.describeMixedModes(table.name + path, mode);
        }
        if (table.effect == Effect.WRITE) {
            // A rollback notices a foreign write only in the columns that it restores.
            return "a write outside a global transaction" + path + " depends on rows of the AT table " + table.name
                    + ", which a transaction may have locked or roll back. Lock them under @GlobalLock or in a global transaction, which in a task needs the propagation REQUIRES_NEW. If no AT branch uses"
                    + " those rows, list the table in " + Waiver.SHARED_TABLES.property();
        }
        String read = "the AT table " + table.name + " is read outside a global transaction" + path;
        if (table.effect == Effect.LOCK && !Waiver.SHARED_TABLES.lists(table.name)) {
            return read + ", where a lock does not wait for undecided transactions."
                    + " Give this thread its own @GlobalLock, which tasks and called services do not inherit. "
                    + Waiver.UNCOMMITTED_READS.property() + " covers only plain reads";
        }
        return read + ", so the result can include writes that are rolled back later."
                + " Read it with FOR UPDATE in the transaction or under @GlobalLock. If such reads only display data, list it in "
                + Waiver.UNCOMMITTED_READS.property();
    }

    /** Without a transaction to veto, only the log or an incident shows an exception that a task or listener discards. */
    static SQLException refusal(String reason) {
        SQLException refusal = new SQLException(Veto.refuse(reason));
        LostXid.reportLateRefusal(reason);
        if (LOGGED.add(reason, true)) {
            Logger.getLogger(OutsideStatements.class.getName()).severe(refusal.getMessage());
        }
        return refusal;
    }
}
