package io.holdfast.agent.connection;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.StoredDefinitions;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Refuses the reads and locks that fail because the writes of each XA branch appear only with its own phase 2. Thread-safe. */
final class XaVisibility {

    /** Each xid with a write, alone and with each table of that write. */
    private static final Recent<Boolean> WRITTEN = new Recent<>();
    /** Each xid with a locking read, alone and with the URL of that read. */
    private static final Recent<Boolean> LOCKED = new Recent<>();

    private XaVisibility() {
    }

    static void check(Connection connection, Tokens sql, Effect effect) throws Exception {
        if (Stream.of("get_lock", "pg_advisory_lock", "pg_try_advisory_lock", "pg_advisory_lock_shared",
                "pg_try_advisory_lock_shared").anyMatch(function -> sql.contains(function, "("))) {
            throw new SQLException(Veto.refuse("a named lock would end before the writes of an XA branch are visible."
                    + " Lock a row, or hold the lock around the global transaction"));
        }
        checkRowLocks(connection, sql, effect);
        if (Scope.XA_TEMPLATE.isEntered()) {
            XaWrites.add(connection, sql, effect);
            if (effect == Effect.WRITE) {
                WRITTEN.add(keyOf(""), true);
                Tables.of(sql).forEach(table -> WRITTEN.add(keyOf(table), true));
            }
        } else if (effect == Effect.NONE) {
            checkOutsideBranch(connection, String.valueOf(Seata.xid()), sql);
        }
    }

    /** For a read past the proxy, or in a request that has not bound its xid. */
    static void checkOutsideBranch(Connection connection, String xid, Tokens sql) throws Exception {
        if (sql.is(0, "show") || WRITTEN.get(keyOf(xid, "")) == null) {
            return;
        }
        for (String table : tablesReadBy(sql, connection)) {
            if (WRITTEN.get(keyOf(xid, table)) != null && !Waiver.UNMANAGED_TABLES.lists(table)) {
                String reason = "a read of " + table
                        + " past Seata's XA proxy could miss the writes of its own transaction."
                        + " Read through the connection that has written";
                if (Seata.xid() == null) {
                    Veto.cast(xid, reason);
                }
                throw new SQLException(Veto.refuse(reason));
            }
        }
    }

    private static List<String> tablesReadBy(Tokens sql, Connection connection) throws Exception {
        List<String> tables = new ArrayList<>(Tables.of(sql));
        if (sql.is(0, "select", "with") && ApplicationStatement.recognize(connection)) {
            Completion leave = Scope.INTERNAL.enter();
            try {
                tables.addAll(StoredDefinitions.tablesBehind(sql, connection));
            } finally {
                leave.run();
            }
        }
        return tables;
    }

    private static void checkRowLocks(Connection connection, Tokens sql, Effect effect) throws SQLException {
        if (effect == Effect.LOCK) {
            LOCKED.add(keyOf(""), true);
            LOCKED.add(keyOf(connection.getMetaData().getURL()), true);
        } else if (effect == Effect.NONE && LOCKED.get(keyOf("")) != null && Tables.isBusinessQuery(sql)
                && !Tables.areUnmanaged(sql) && LOCKED.get(keyOf(connection.getMetaData().getURL())) == null) {
            throw new SQLException(Veto.refuse(
                    "a lock in another database does not protect this read, because XA branches commit one by one."
                            + " Lock a row in this database first, or read before the lock"));
        }
    }

    private static String keyOf(String name) {
        return keyOf(String.valueOf(Seata.xid()), name);
    }

    private static String keyOf(String xid, String name) {
        return xid + " " + name;
    }
}
