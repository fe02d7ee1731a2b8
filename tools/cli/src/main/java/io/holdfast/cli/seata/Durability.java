package io.holdfast.cli.seata;

import io.holdfast.cli.seata.Finding.Status;
import java.sql.SQLException;
import java.util.List;

/** The settings with which a database crash loses a branch that its client has acknowledged. */
final class Durability {

    private static final String POSTGRES = "select name || '=on' from pg_settings where name in ('fsync', 'synchronous_commit') and setting = 'off'";
    private static final String MYSQL = "select 'innodb_flush_log_at_trx_commit=1' from dual where @@innodb_flush_log_at_trx_commit in (0, 2)"
            + " union select 'sync_binlog=1' from dual where @@log_bin and @@sync_binlog <> 1 and @@innodb_flush_log_at_trx_commit = 1";

    private Durability() {
    }

    static List<Finding> check(Database database) throws SQLException {
        if (!database.url().isPostgres()
                && !database.column("show variables where variable_name = 'wsrep_on' and value = 'ON'").isEmpty()) {
            // A node of Galera recovers its commits from the other nodes.
            return List.of();
        }
        return database.column(database.url().isPostgres() ? POSTGRES : MYSQL).stream()
                .map(setting -> new Finding(Status.BLOCKED,
                        database.url() + ": set " + setting + ", or a crash loses committed branches"))
                .toList();
    }
}
