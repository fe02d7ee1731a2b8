package io.holdfast.agent.connection;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.hook.HiddenContext;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.TableReferences;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.logging.Logger;

/** Refuses the statements outside global transactions that depend on the rows of AT tables, which a rollback can still change. Thread-safe. */
final class OutsideStatements {

    private static final Recent<Boolean> LOGGED = new Recent<>();

    private OutsideStatements() {
    }

    static boolean areChecked() {
        return !Waiver.UNLOCKED_TABLES.listsAll() && (Tables.hasAtTables() || SuspendedSessions.areInUse())
                && !HiddenContext.isEntered()
                && !Scope.AT_MAINTENANCE.isEntered() && !Scope.INTERNAL.isEntered();
    }

    static void check(Connection connection, List<Tokens> statements) throws SQLException {
        for (Tokens sql : statements) {
            if (sql.is(0, "insert", "update", "delete", "replace", "merge")) {
                checkWrite(connection, sql);
            } else if (sql.is(0, "table", "copy") || sql.contains("select")) {
                checkReads(connection, sql);
            }
        }
    }

    /** A rollback notices a foreign write only in the columns that it restores. */
    private static void checkWrite(Connection connection, Tokens sql) throws SQLException {
        List<String> tables = TableReferences.in(sql);
        boolean onlyAddsRows = sql.is(0, "insert") && !sql.contains("update");
        for (int i = onlyAddsRows ? 1 : 0; i < tables.size(); i++) {
            String table = tables.get(i);
            if (mayBeUndecided(connection, table) && !Waiver.SHARED_TABLES.lists(table)) {
                throw refusal("a write outside a global transaction depends on rows of the AT table " + table
                        + ", which may be rolled back later. Lock them under @GlobalLock or in a global transaction. If no AT branch uses"
                        + " those rows, list the table in " + Waiver.SHARED_TABLES.property());
            }
        }
    }

    private static void checkReads(Connection connection, Tokens sql) throws SQLException {
        for (String table : TableReferences.in(sql)) {
            if (Effect.of(sql) != Effect.NONE && mayBeUndecided(connection, table)
                    && !Waiver.SHARED_TABLES.lists(table)) {
                throw refusal("the AT table " + table
                        + " is read outside a global transaction, where a lock does not wait for undecided writes."
                        + " Give this thread its own @GlobalLock, which tasks and called services do not inherit. "
                        + Waiver.UNCOMMITTED_READS.property() + " covers only plain reads");
            }
            // Another instance may have written the table.
            if (!TableAccess.isWaived(table) && SuspendedSessions.areInUse()) {
                throw refusal("the table " + table
                        + " is read in the session of a suspended transaction, which would keep its undecided values."
                        + " Give the read its own local transaction, with Spring's REQUIRES_NEW");
            }
            if (!Waiver.UNCOMMITTED_READS.lists(table) && mayBeUndecided(connection, table)) {
                throw refusal("the AT table " + table
                        + " is read outside a global transaction, so the result can include writes that are rolled back later."
                        + " Read it with FOR UPDATE in the transaction or under @GlobalLock. If such reads only display data, list it in "
                        + Waiver.UNCOMMITTED_READS.property());
            }
        }
    }

    private static boolean mayBeUndecided(Connection connection, String table) throws SQLException {
        return Tables.isAtTable(connection, table) && !TableAccess.isWaived(table);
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
