package io.holdfast.cli.seata;

import io.holdfast.agent.table.Catalog;
import io.holdfast.cli.seata.Finding.Status;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The unique key of an undo log or fence table. Only that key stops a branch that its rollback has overtaken. */
final class BranchKeys {

    private BranchKeys() {
    }

    static List<Finding> check(Database database, String name) throws SQLException {
        if (!database.hasTable(name)) {
            return List.of();
        }
        boolean isPostgres = database.url().isPostgres();
        List<Finding> findings = new ArrayList<>();
        for (String table : isPostgres ? database.inEverySchema(name) : List.of(name)) {
            if (!new Catalog(isPostgres, database::column).hasBranchKey(table)) {
                findings.add(new Finding(Status.BLOCKED, database.url() + " " + table
                        + ": add a unique key on (xid, branch_id), or a late branch survives its rollback"));
            }
        }
        return findings;
    }
}
