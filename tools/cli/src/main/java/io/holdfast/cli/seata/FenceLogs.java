package io.holdfast.cli.seata;

import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The fence rows of TCC branches. They also show reservations that a restored coordinator has lost. */
final class FenceLogs {

    static final String DEFAULT_TABLE = "tcc_fence_log";
    private static final String TRIED = "status = 1";

    private FenceLogs() {
    }

    /** @param table null for the default table, which a database need not have */
    static List<Finding> check(Database database, @Nullable String table) throws SQLException {
        if (table == null && !database.hasTable(DEFAULT_TABLE)) {
            return List.of(new Finding(Finding.Status.NOTE,
                    database.url() + ": there is no " + DEFAULT_TABLE + "; pass --fence-table if it has another name"));
        }
        return database.findXidsWithDefault(table == null ? DEFAULT_TABLE : table, DEFAULT_TABLE, TRIED,
                "TCC branches that await phase 2");
    }
}
