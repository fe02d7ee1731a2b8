package io.holdfast.seata.translation;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A way in which Seata's clients can produce a wrong result. The server guards against each one that the operator has not accepted. */
public enum Risk {
    /** Plain reads see undecided writes. For some statements, types and drivers, a client records a wrong undo log or none. */
    AT_MODE,
    /** A client can omit the branch of a Try, change its parameters, or report a Confirm that the database has rolled back. */
    TCC_MODE,
    /** An annotated Saga action has no fence. Without the agent, it also needs {@link #TCC_MODE}. */
    SAGA_ACTIONS,
    /** seata-go reports some failures as success. */
    GO_CLIENTS,
    /** After a failed prepare, some drivers leave a pooled connection without auto-commit, where it loses later writes. */
    XA_DRIVERS,
    /** Clients before 2.3 leave a running XA branch in the pool after its rollback. Before 1.5, they report a missing one as completed. */
    LEGACY_XA,
    /** Recent clients prepare when the connection is closed. A decision before that can commit half a branch, or leave it in the pool. */
    XA_PREPARE_ON_CLOSE,
    /** Since 2.6, the rollback of a running branch succeeds on MariaDB, and its remaining statements commit on their own. */
    XA_RUNNING_ROLLBACKS,
    /** A client takes MariaDB for a recent MySQL, and releases the session of a prepared branch. Its commit can then be lost. */
    XA_MYSQL_URLS,
    /** The other branches of a transaction cannot see the writes of an XA branch. */
    XA_VISIBILITY,
    /** A caller assumes that it can read the writes of its XA branches once the commit has returned. */
    SLOW_XA_COMMITS,
    /** Clients before 1.6 report a foreign write like a transient failure. */
    LEGACY_ROLLBACK_RETRIES,
    /** On PostgreSQL, clients before 1.7 can take another column for a generated key, and delete the wrong row in a rollback. */
    LEGACY_POSTGRES,
    /** Clients before 1.7 admit a URL of MariaDB's driver, but lack the keyword checker that its rollbacks need. */
    LEGACY_MARIADB,
    /** After its own timeout, a client 1.6 sends a rollback instead of the commit, and returns normally. */
    LEGACY_TIMEOUTS,
    /** The cleanup of a TCC fence deletes all rows of a transaction, including those that still await their Cancel. */
    FENCE_CLEANUP,
    /** The retry of an action registers another branch. Without a fence, the branch of the failed attempt is confirmed too. */
    UNFENCED_CONFIRMS,
    /** An action can report its context after its local commit, and does not repeat a lost report. */
    DELAYED_CONTEXTS,
    /** fastjson can lose an object that occurs twice in a context, and Gson rounds long numbers. */
    LOSSY_CONTEXTS,
    /** Clients have no fence for an annotated Saga action, so its compensation can overtake it or run twice. */
    UNFENCED_COMPENSATIONS,
    /** An XA branch that the database does not show can be completed, lost, or attached to another session. */
    MISSING_XA_BRANCHES,
    /** While the session of a prepared branch is closing, MariaDB can acknowledge its completion without performing it. */
    XA_FAILOVERS,
    /** A crash of MariaDB can restore a prepared branch whose rollback it has acknowledged. */
    UNSYNCED_XA_ROLLBACKS,
    /** A client reports a lost connection during the prepare of an XA branch like a local rollback. */
    ABANDONED_PREPARES,
    /** The local commit of an AT branch can throw an exception although it has taken effect. */
    FAILED_AT_BRANCHES,
    /** After a lock conflict, a client repeats an auto-commit JDBC batch without its statements. */
    BATCH_RETRIES,
    /** An XA data source registers a branch even within an action, which has its own Cancel or compensation. */
    XA_IN_ACTIONS,
    /** A service that an action calls registers AT branches, as does the action itself after it has called another one. */
    AT_IN_ACTIONS,
    /** A service that joins the xid of a state machine loses the rollback of its AT branches. */
    AT_IN_STATE_MACHINES,
    /** Clients before 2.6 send the identity hash of a binary primary key instead of its value. */
    BINARY_KEYS,
    /** Lock keys do not escape their separators, so a primary key can look like the start of another table. */
    KEY_SEPARATORS,
    /** {@code FOR UPDATE} takes no global lock, so it does not protect the writes of a later local transaction. */
    LOCKING_READS,
    /** A client joins the columns of a key with underscores, and confuses the rows for which that gives the same text. */
    AMBIGUOUS_KEYS,
    /** Clients that see different primary keys of a table do not lock its rows against each other. */
    KEY_COLUMNS,
    /** The retry of a call registers another AT or XA branch, and a commit keeps the writes of both. */
    RETRIED_WRITES,
    /** A thread that keeps an xid adds the writes of later requests to that transaction. */
    LEAKED_XIDS,
    /** Spring discards the lock conflict of a write that follows a local commit, so the global commit omits that write. */
    IGNORED_CONFLICTS,
    /** If the exception of a request that has reached no leader is discarded, the commit omits its write. */
    LOST_REGISTRATIONS,
    /** A partition or synonym leads to the rows of a table under another name. */
    TABLE_ALIASES,
    /** The name of a row depends on the driver and the time zone. */
    ROW_SPELLINGS,
    /** Different addresses can lead to one database, and a statement can name another database than its URL. */
    UNLISTED_ALIASES,
    /** A client completes all branches of a URL through its last data source, which may use another schema. */
    DUPLICATE_DATA_SOURCES,
    /** A loopback URL can lead to a different database on each host. */
    LOOPBACK_DATABASES,
    /** A caller and a provider that share an annotated interface can each register a branch for one Try. */
    FORWARDED_ACTIONS,
    /** A client keeps one Confirm and Cancel per action name. */
    SHARED_ACTION_NAMES,
    /** The engine can report an outcome that its states do not have, and the server never sees its definition. */
    STATE_MACHINES,
    /** Before 1.5, an asynchronous start leaves its thread in Saga mode, where later transactions register no branches. */
    LEGACY_STATE_MACHINES,
    /** Since 2.7, concurrent instances of a state machine can receive each other's variables. */
    SHARED_EXPRESSIONS,
    /** On request, a client compensates a state machine that has succeeded, and continues one that is partly compensated. */
    STATE_MACHINE_TIMEOUTS,
    /** The recovery of a state machine can use outdated variables, skip states, and forget the effect of an earlier attempt. */
    STATE_MACHINE_RECOVERIES,
    /** If the first end of a state machine is lost or has expired, a recovery by its application looks like the first run. */
    UNREPORTED_RECOVERIES,
    /** The retry of an action registers another branch, and a commit keeps the effects of both. */
    RETRIED_ACTIONS,
    /** A client reports a complete compensation although it has omitted an earlier attempt, or states after its trigger. */
    FAILED_STATES,
    /** A client reports a failure without effects, although a sub-machine or an earlier attempt has taken effect. */
    UNCOMPENSATED_FAILURES,
    /** Within a loop, the engine ignores its own failures and skips the remaining elements. */
    LOOP_STATES,
    /** A state machine inherits a forwarded xid, but a transaction recovers only one state machine. */
    UNTRACKED_STATE_MACHINES,
    /** A state machine that ends within another transaction unbinds that transaction from its thread. */
    NESTED_STATE_MACHINES;

    /** Whether it admits a mode for clients without the agent. */
    boolean enablesMode() {
        return switch (this) {
            case AT_MODE, TCC_MODE, STATE_MACHINES, XA_DRIVERS, LEGACY_XA, XA_PREPARE_ON_CLOSE -> true;
            default -> false;
        };
    }

    /** The name in the configuration. */
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** @throws IllegalArgumentException if no risk has that key */
    public static Risk parse(String key) {
        return Stream.of(values()).filter(risk -> risk.key().equalsIgnoreCase(key.strip())).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("an entry is '" + key + "'; allowed: "
                        + Stream.of(values()).map(Risk::key).collect(Collectors.joining(", "))));
    }
}
