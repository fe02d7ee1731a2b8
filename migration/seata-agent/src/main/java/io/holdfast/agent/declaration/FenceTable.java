package io.holdfast.agent.declaration;

import io.holdfast.agent.sql.RecentVerdicts;
import io.holdfast.agent.table.Catalog;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;

/** Requires the key that stops a Try after its Cancel, and rows that outlast a crash. Thread-safe. */
final class FenceTable {

    private static final RecentVerdicts<Boolean> VERIFIED = new RecentVerdicts<>();

    private FenceTable() {
    }

    static void require(Connection connection, String table, String action) throws SQLException {
        VERIFIED.get(Arrays.asList(connection.getMetaData().getURL(), table), () -> {
            String product = connection.getMetaData().getDatabaseProductName();
            if (!Arrays.asList("PostgreSQL", "MariaDB", "MySQL").contains(product)) {
                throw new RefusedActionException(action,
                        "has its fence in " + product + ". The agent supports PostgreSQL, MariaDB and MySQL");
            }
            Catalog catalog = Catalog.of(connection, product.equals("PostgreSQL"));
            if (!catalog.hasBranchKey(table)) {
                throw new RefusedActionException(action, "needs the unique key (xid, branch_id) on " + table
                        + ". An invalid or partial index does not count");
            }
            if (!catalog.hasDurableTransactions(table)) {
                throw new RefusedActionException(action, "can lose its fence rows. Use InnoDB, or run ALTER TABLE "
                        + table + " SET LOGGED, also on each partition");
            }
            return true;
        });
    }
}
