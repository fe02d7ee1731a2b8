package io.holdfast.cli.seata;

import io.holdfast.cli.seata.Finding.Status;
import java.sql.SQLException;
import java.util.List;

/** Reports the settings with which a database crash loses a branch that its client has acknowledged. */
final class Durability {

    private static final String POSTGRES = "select name || '=on' from unnest(array['fsync', 'synchronous_commit']) name"
            + " where current_setting(name) = 'off'";
    private static final String MYSQL = "select 'innodb_flush_log_at_trx_commit=1' from dual"
            + " where @@innodb_flush_log_at_trx_commit in (0, 2) union select 'sync_binlog=1' from dual"
            + " where @@log_bin and @@sync_binlog <> 1 and @@innodb_flush_log_at_trx_commit = 1";
    private static final String GALERA = "show variables where variable_name = 'wsrep_on' and value = 'ON'";

    private Durability() {
    }

    static List<Finding> check(Database database) throws SQLException {
        // A node of Galera recovers its commits from the other nodes.
        if (!database.isPostgres() && !database.column(GALERA).isEmpty()) {
            return List.of();
        }
        return database.column(database.isPostgres() ? POSTGRES : MYSQL).stream()
                .map(setting -> new Finding(Status.BLOCKED,
                        database.url() + ": set " + setting + ", or a crash loses committed branches"))
                .toList();
    }
}
