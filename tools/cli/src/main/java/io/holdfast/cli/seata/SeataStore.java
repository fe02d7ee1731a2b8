package io.holdfast.cli.seata;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The tables of a Seata server with {@code store.mode=db}. */
record SeataStore(String globalTable, String branchTable, String lockTable) {

    /**
     * Statuses 9, 11, 13 and 15 are successful ends. Seata also leaves a transaction in the status of its phase 2 (2, 4, 6 or 8) for about
     * two minutes after the last branch has completed, so the branch table decides for those. A state machine needs no branch rows.
     */
    private static final String UNFINISHED = "status not in (9, 11, 13, 15)"
            + " and (status not in (2, 4, 6, 8) or transaction_name like '$Saga%')";
    private static final String ANY = "1 = 1";

    static SeataStore parse(String names) {
        List<String> tables = List.of(names.split(",", -1));
        if (tables.size() != 3) {
            throw new IllegalArgumentException("--seata-tables is invalid; allowed: GLOBAL,BRANCH,LOCK");
        }
        tables.forEach(table -> Database.requireTableName("--seata-tables", table));
        return new SeataStore(tables.get(0), tables.get(1), tables.get(2));
    }

    /** Reads the transactions first: one that is past its decision gains no branches or locks. */
    List<Finding> check(Database database) throws SQLException {
        List<Finding> findings = new ArrayList<>(database.findXids(globalTable, UNFINISHED, "unfinished transactions"));
        findings.addAll(database.findXids(branchTable, ANY, "pending branches"));
        findings.addAll(database.findXids(lockTable, ANY, "row locks"));
        return findings;
    }
}
