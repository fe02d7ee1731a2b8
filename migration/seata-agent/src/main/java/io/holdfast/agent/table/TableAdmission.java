package io.holdfast.agent.table;

import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.RecentVerdicts;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Decides whether an AT branch or a {@code @GlobalLock} method may write a table. Thread-safe. */
final class TableAdmission {

    /** Includes the one commit setting that each session can change. */
    private static final String POSTGRES_DEFINITION = "select (relkind in ('r', 'p', 'f') and relpersistence <> 't')::text,"
            + " concat_ws(' ', oid, xmin, current_setting('synchronous_commit'),"
            + " array(select xmin from pg_attribute where attrelid = c.oid order by attnum),"
            + " array(select indexrelid from pg_index where indrelid = c.oid and indisprimary))"
            + " from pg_class c where oid = ?::regclass";
    private static final Pattern NEXT_KEY = Pattern.compile(" AUTO_INCREMENT=\\d+");
    private static final RecentVerdicts<TableShape> ADMITTED = new RecentVerdicts<>();
    private static final RecentVerdicts<Table> LOCKABLE = new RecentVerdicts<>();
    private static final RecentVerdicts<Boolean> SHOW_ALL_FOREIGN_KEYS = new RecentVerdicts<>();

    private TableAdmission() {
    }

    static TableShape admit(Session session, String nameInSql) throws SQLException {
        return ADMITTED.get(Arrays.asList(session.resourceId(), nameInSql, requireBaseTable(session, nameInSql)),
                () -> {
                    DurableCommits.require(session.catalog);
                    requireUndoLog(session);
                    Table table = Table.resolve(session.catalog, nameInSql);
                    if (!isAccepted(table)) {
                        requireNoDefect(session.catalog, table, defect -> !defect.isVerifiedPerWrite(),
                                "change it, or test its rollbacks and");
                    }
                    return new TableShape(session, table);
                });
    }

    /** Such a write is never undone, but the client checks only the locks of the rows that it names. */
    static void admitUnderGlobalLock(Session session, String nameInSql) throws SQLException {
        LOCKABLE.get(Arrays.asList(session.resourceId(), nameInSql), () -> {
            Table table = Table.resolve(session.catalog, nameInSql);
            if (!isAccepted(table)) {
                requireNoDefect(session.catalog, table, TableDefect::writesOtherRows,
                        "@GlobalLock would miss the locks of the other rows. Change it, or if no AT branch uses those rows,");
            }
            return table;
        });
    }

    /** For a write that removes a value to which a foreign key can refer. */
    static void requireVisibleChildren(Session session, Table table) throws SQLException {
        if (!Waiver.HIDDEN_FOREIGN_KEYS.isSet() && !isAccepted(table) && !SHOW_ALL_FOREIGN_KEYS
                .get(Collections.singletonList(session.resourceId()), session.catalog::showsAllForeignKeys)) {
            throw new Refusal("a foreign key of another database may change children of " + table
                    + " without an undo log, and is hidden from this user; grant REFERENCES on *.*, or run"
                    + " 'holdfast seata schema' as a user who has that, and set "
                    + Waiver.HIDDEN_FOREIGN_KEYS.property()
                    + "=true");
        }
    }

    static boolean isAccepted(Table table) {
        return Waiver.TABLES.lists(table.name) || Waiver.TABLES.lists(table.toString());
    }

    /** Returns a text that changes with the columns and the key. Not cached, because a temporary table hides another in one session. */
    private static String requireBaseTable(Session session, String nameInSql) throws SQLException {
        boolean isPostgres = session.catalog.isPostgres();
        List<String> row = isPostgres
                ? session.row(POSTGRES_DEFINITION, nameInSql)
                : session.row("show create table " + nameInSql);
        boolean isBaseTable = isPostgres ? Boolean.parseBoolean(row.get(0)) : row.get(1).startsWith("CREATE TABLE");
        if (!isBaseTable) {
            throw new Refusal(nameInSql
                    + " is a view or temporary table, whose rows a branch cannot lock and restore; use a base table");
        }
        return NEXT_KEY.matcher(row.get(1)).replaceFirst("");
    }

    private static void requireUndoLog(Session session) throws SQLException {
        String name = RollbackLocations.undoTable();
        requireBaseTable(session, name);
        if (!session.catalog.hasBranchKey(name)) {
            throw new Refusal(
                    "add a unique key on (xid, branch_id) to " + name + ", or a late branch survives its rollback");
        }
        if (TableDefect.STORAGE.affects(session.catalog, Table.resolve(session.catalog, name))) {
            throw new Refusal(name + " has " + TableDefect.STORAGE.description() + "; make it an ordinary table");
        }
    }

    private static void requireNoDefect(Catalog catalog, Table table, Predicate<TableDefect> matters, String remedy)
            throws SQLException {
        for (TableDefect defect : TableDefect.values()) {
            if (matters.test(defect) && defect.affects(catalog, table)) {
                throw new Refusal("the table " + table + " has " + defect.describe(catalog, table)
                        + "; " + remedy + " add it to " + Waiver.TABLES.property());
            }
        }
        requireVisibleTriggers(catalog, table.schema, table.toString());
    }

    static void requireVisibleTriggers(Catalog catalog, String schema, String table) throws SQLException {
        if (!Waiver.HIDDEN_TRIGGERS.isSet() && !catalog.showsTriggers(schema)) {
            throw new Refusal(
                    "the triggers and foreign keys of " + table + " may be hidden from this user; grant TRIGGER on the"
                            + " database, or run 'holdfast seata schema' and set " + Waiver.HIDDEN_TRIGGERS.property()
                            + "=true");
        }
    }
}
