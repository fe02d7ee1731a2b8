package io.holdfast.agent.table;

import io.holdfast.agent.setting.Waiver;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The settings without which a database crash or failover loses a branch that its client has acknowledged. */
public final class CommitSettings {

    private static final String POSTGRES = "select name || '=on' from unnest(array['fsync', 'synchronous_commit']) name where current_setting(name) = 'off'"
            + " union all select 'synchronous_commit=on' where current_setting('synchronous_commit') = 'local'"
            + " and current_setting('synchronous_standby_names') <> ''"
            // Only a warning reveals a cancelled wait for the standby.
            + " union all select 'client_min_messages=warning' where current_setting('client_min_messages') = 'error'"
            + " and current_setting('synchronous_standby_names') <> ''";
    private static final String MYSQL = "select 'innodb_flush_log_at_trx_commit=1' from dual where @@innodb_flush_log_at_trx_commit in (0, 2)"
            + " union select 'sync_binlog=1' from dual where @@log_bin and @@sync_binlog <> 1 and @@innodb_flush_log_at_trx_commit = 1";
    /** MySQL 8.0.26 has renamed the variable. */
    private static final String SEMI_SYNCHRONOUS = "show global variables where value = 'ON' and variable_name in"
            + " ('rpl_semi_sync_master_enabled', 'rpl_semi_sync_source_enabled')";

    private CommitSettings() {
    }

    /** Returns an instruction for each setting that has to change. */
    public static List<String> corrections(Catalog catalog) throws SQLException {
        List<String> settings = catalog.column(catalog.isPostgres() ? POSTGRES : MYSQL);
        if (!settings.isEmpty() && !catalog.isPostgres()
                && !catalog.column("show variables where variable_name = 'wsrep_on' and value = 'ON'").isEmpty()) {
            // A node of Galera recovers its commits from the other nodes.
            return Collections.emptyList();
        }
        return settings.stream().map(setting -> "set " + setting + ", or a crash loses committed branches")
                .collect(Collectors.toList());
    }

    /** Unlike PostgreSQL, MariaDB and MySQL do not tell a session that its commit has stopped waiting for a replica. */
    public static Optional<String> objectionToReplication(Catalog catalog) throws SQLException {
        if (catalog.isPostgres()) {
            return Optional.empty();
        }
        return catalog.column(SEMI_SYNCHRONOUS).stream().findFirst().map(variable -> variable
                + " is on, but after its timeout or a KILL QUERY, it acknowledges a commit that a failover can lose."
                + " If you promote only a replica that has the whole binary log, set "
                + Waiver.SEMI_SYNCHRONOUS_REPLICATION.property() + "=true");
    }
}
