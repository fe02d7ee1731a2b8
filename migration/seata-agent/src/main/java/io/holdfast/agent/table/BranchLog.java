package io.holdfast.agent.table;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.sql.Queries;
import io.holdfast.agent.sql.RecentVerdicts;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A table with a row for each branch that has committed locally. If a rollback finds none, the client concludes that there is nothing to undo.
 * This type notices rows that were moved or deleted. Thread-safe.
 */
public final class BranchLog {

    public static final BranchLog UNDO = new BranchLog("undo log", "rollback_info", "log_status", 0);
    public static final BranchLog FENCE = new BranchLog("fence row", "action_name", "status", 1);

    private static final String POSTGRES_TABLES = "select format('%I.%I', nspname, relname) from pg_class c"
            + " join pg_namespace n on n.oid = relnamespace join pg_attribute on attrelid = c.oid"
            + " where nspname = any(current_schemas(false)) and relkind in ('r', 'p') and not relispartition"
            + " and attname in ('xid', ?, ?) and has_table_privilege(c.oid, 'select') group by 1 having count(*) = 3";
    private static final String MYSQL_TABLES = "select concat('`', replace(table_name, '`', '``'), '`')"
            + " from information_schema.columns where table_schema = database() and column_name in ('xid', ?, ?)"
            + " group by table_name having count(*) = 3";

    private final String rowName;
    private final String distinctiveColumn;
    private final String statusColumn;
    private final int pendingStatus;
    /** Whether each branch has committed in this process, and must still have its row. */
    private final Recent<AtomicBoolean> pending = new Recent<>();
    private final RecentVerdicts<List<String>> similarTables = new RecentVerdicts<>();

    private BranchLog(String rowName, String distinctiveColumn, String statusColumn, int pendingStatus) {
        this.rowName = rowName;
        this.distinctiveColumn = distinctiveColumn;
        this.statusColumn = statusColumn;
        this.pendingStatus = pendingStatus;
    }

    public void noteCommit(String xid, long branchId) {
        pending.add(xid + " " + branchId, new AtomicBoolean(true));
    }

    /** Call this before the client queries the row. */
    public Search beginSearch(String xid, long branchId) {
        return new Search(xid, branchId);
    }

    /** One query for the row of a branch. Confined to its thread. */
    public final class Search {
        private final String xid;
        private final long branchId;
        private final String key;
        private final boolean expectsRow;

        private Search(String xid, long branchId) {
            this.xid = xid;
            this.branchId = branchId;
            key = xid + " " + branchId;
            AtomicBoolean isPending = pending.get(key);
            expectsRow = isPending != null && isPending.get();
        }

        /** From now on, the row may be missing. This can overtake the note of the commit. */
        void end() {
            pending.add(key, new AtomicBoolean());
            AtomicBoolean isPending = pending.get(key);
            if (isPending != null) {
                isPending.set(false);
            }
        }

        /** @throws SQLException if another table has the row, as after a rotation or behind a new table of the same name */
        public void missIn(String table, Connection connection, boolean isPostgres) throws SQLException {
            for (String other : similarTables.get(Arrays.asList(connection.getMetaData().getURL(), table),
                    () -> findSimilarTables(Catalog.of(connection, isPostgres), table))) {
                if (!Queries.rows(connection,
                        "select 1 from " + other + " where xid = ? and branch_id = ? and " + statusColumn + " = ?",
                        Arrays.asList(xid, branchId, pendingStatus)).isEmpty()) {
                    throw new Refusal("phase 2 finds no " + rowName + " in " + table + ", but " + other
                            + " has it; move the rows of " + xid + " to the table that the application uses now."
                            + " If you have repaired the branch and that table is a backup, delete them there");
                }
            }
            if (expectsRow) {
                // Another instance may have completed the branch, so a refusal could be repeated forever.
                Veto.raiseIncident(xid, "the branch " + branchId + " has committed locally, but its " + rowName
                        + " is missing from " + table + ", so its writes may remain");
                end();
            }
        }
    }

    /** A copy without the key, such as a history, is no former log, and would need a scan. */
    private List<String> findSimilarTables(Catalog catalog, String table) throws SQLException {
        String own = Table.resolve(catalog, table).sql;
        List<String> similar = new ArrayList<>();
        for (String name : catalog.column(catalog.isPostgres() ? POSTGRES_TABLES : MYSQL_TABLES, distinctiveColumn,
                statusColumn)) {
            if (catalog.hasBranchKey(name) && !Table.resolve(catalog, name).sql.equals(own)) {
                similar.add(name);
            }
        }
        return similar;
    }
}
