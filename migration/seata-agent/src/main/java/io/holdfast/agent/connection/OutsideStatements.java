package io.holdfast.agent.connection;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.logging.Logger;

/** Refuses the queries of AT tables outside global transactions, whose results a rollback can still invalidate. Thread-safe. */
final class UncommittedReads {

    private static final Recent<Boolean> LOGGED_TABLES = new Recent<>();

    private UncommittedReads() {
    }

    static boolean areChecked() {
        return Tables.hasAtTables() && !Waiver.UNLOCKED_TABLES.listsAll() && !Waiver.UNCOMMITTED_READS.listsAll()
                && !Scope.AT_MAINTENANCE.isEntered() && !Scope.INTERNAL.isEntered();
    }

    static void refuse(Connection connection, List<Tokens> statements) throws SQLException {
        for (Tokens sql : statements) {
            if (!sql.is(0, "select", "with", "table", "declare")) {
                continue;
            }
            for (String table : Tables.of(sql)) {
                if (Tables.isAtTable(connection, table) && !TableAccess.isWaived(table)
                        && !Waiver.UNCOMMITTED_READS.lists(table)) {
                    throw refusal(table);
                }
            }
        }
    }

    /** There is no transaction to veto, so only the log shows an exception that a task or listener discards. */
    private static SQLException refusal(String table) {
        SQLException refusal = new SQLException(Veto.refuse("the AT table " + table
                + " is read outside a global transaction, so the result can include writes that are rolled back later."
                + " Read it with FOR UPDATE in the transaction or under @GlobalLock. If such reads only display data, list it in "
                + Waiver.UNCOMMITTED_READS.property()));
        if (LOGGED_TABLES.get(table) == null) {
            LOGGED_TABLES.add(table, true);
            Logger.getLogger(UncommittedReads.class.getName()).severe(refusal.getMessage());
        }
        return refusal;
    }
}
