package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.AtTables;
import io.holdfast.agent.sql.Database;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Reference;
import io.holdfast.agent.sql.StoredDefinitions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * The new AT tables of a local transaction. They are announced between the registration of its branch and its commit, so that refused
 * work leaves no permanent entry. Each instance is confined like its connection.
 */
final class PendingTables {

    private static final Map<Connection, PendingTables> PENDING = Collections.synchronizedMap(new WeakHashMap<>());

    private final Database database;
    private final String xid;
    private final Map<String, Effect> tables = new HashMap<>();

    private PendingTables(Database database, String xid) {
        this.database = database;
        this.xid = xid;
    }

    /** The work of a {@code @GlobalLock} method is decided with its local transaction. */
    static void add(Connection connection, String table, Effect effect) throws SQLException {
        String xid = Seata.xid();
        Database database = Database.of(connection);
        if (xid == null || AtTables.isAnnounced(database, table, effect)) {
            return;
        }
        PendingTables pending = PENDING.computeIfAbsent(connection, key -> new PendingTables(database, xid));
        Reference named = Reference.toTable(database, table, effect);
        Scope.INTERNAL.push();
        try {
            for (Reference each : database.isPostgres()
                    ? StoredDefinitions.withBaseTables(named, connection, true)
                    : Collections.singleton(named)) {
                pending.tables.merge(each.name, effect, (earlier, later) -> earlier == Effect.WRITE ? earlier : later);
            }
        } finally {
            Scope.pop();
        }
    }

    /** @param commitsBranch whether Seata's proxy has registered a branch, and commits it now */
    static void beforeEnd(Connection connection, boolean commitsBranch) throws SQLException {
        PendingTables pending = PENDING.remove(connection);
        if (pending == null || !commitsBranch) {
            return;
        }
        try {
            for (Map.Entry<String, Effect> table : pending.tables.entrySet()) {
                AtTables.announce(pending.database, table.getKey(), table.getValue(), pending.xid);
            }
        } catch (SQLException e) {
            // Callers assume that a failed commit has ended the transaction.
            connection.rollback();
            throw e;
        }
    }
}
