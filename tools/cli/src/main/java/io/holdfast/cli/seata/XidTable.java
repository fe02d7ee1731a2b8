package io.holdfast.cli.seata;

import io.holdfast.cli.jdbc.Database;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A table in which Seata's clients or its server record unfinished work.
 *
 * @param unfinished the SQL condition for a row that blocks a switch
 * @param what       describes those rows
 */
record XidTable(String name, String xidColumn, String unfinished, String what) {

    /**
     * A client deletes an undo log with the rollback, or about a second after the commit. Status 1 marks a completed rollback that found
     * nothing to undo. Such a row stays for days, to make a late local commit fail.
     */
    static final XidTable UNDO_LOG = new XidTable("undo_log", "xid", "log_status is null or log_status <> 1",
            "remaining undo logs");

    /** The tried TCC branches. They also show reservations that a restored coordinator has lost. */
    static final XidTable FENCE_LOG = new XidTable("tcc_fence_log", "xid", "status = 1",
            "TCC branches that await phase 2");

    /** The state machines that still need the coordinator with which they began. */
    static final XidTable STATE_LOG = new XidTable("seata_state_machine_inst", "id",
            "is_running or compensation_status <> 'SU' or status = 'UN' and compensation_status is null",
            "unfinished state machines");

    /**
     * Statuses 9, 11, 13 and 15 are successful ends. Seata also leaves a transaction in the status of its phase 2 (2, 4, 6 or 8) for about
     * two minutes after the last branch has completed, so the branch table decides for those. A state machine needs no branch rows.
     */
    private static final String UNFINISHED_TRANSACTION = "status not in (9, 11, 13, 15)"
            + " and (status not in (2, 4, 6, 8) or transaction_name like '$Saga%')";

    private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*");

    /** The tables of a Seata server with {@code store.mode=db}. Read them in order: a decided transaction gains no branches or locks. */
    static List<XidTable> ofServer(String names) {
        List<String> tables = List.of(names.split(",", -1));
        if (tables.size() != 3) {
            throw new IllegalArgumentException("--seata-tables is invalid; allowed: GLOBAL,BRANCH,LOCK");
        }
        tables.forEach(table -> requireName("--seata-tables", table));
        return List.of(new XidTable(tables.get(0), "xid", UNFINISHED_TRANSACTION, "unfinished transactions"),
                new XidTable(tables.get(1), "xid", "1 = 1", "pending branches"),
                new XidTable(tables.get(2), "xid", "1 = 1", "row locks"));
    }

    static void requireName(String option, String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(option + " is invalid; allowed: a table name without a schema");
        }
    }

    /** One finding per table of this name. On PostgreSQL, each schema can have its own. */
    List<Finding> check(Database database) throws SQLException {
        database.requireTable(name);
        List<Finding> findings = new ArrayList<>();
        for (String table : database.isPostgres() ? database.inEverySchema(name) : List.of(database.quote(name))) {
            if (database.hidesRowsOf(table)) {
                throw new SQLException("row security may hide rows of " + table + "; use a user that bypasses it");
            }
            findings.add(Finding.ofXids(database.url() + " " + table.replace("`", ""), what,
                    database.column("select distinct " + xidColumn + " from " + table + " where " + unfinished
                            + " order by 1 limit " + (Finding.MAX_EXAMPLES + 1))));
        }
        return findings;
    }

    List<Finding> checkIfPresent(Database database) throws SQLException {
        return database.hasTable(name) ? check(database) : List.of();
    }

    /** Checks a renamed table. Another application can use the default table beside it. */
    List<Finding> checkAs(String otherName, Database database) throws SQLException {
        List<Finding> findings = new XidTable(otherName, xidColumn, unfinished, what).check(database);
        if (!otherName.equals(name)) {
            findings.addAll(checkIfPresent(database));
        }
        return findings;
    }
}
