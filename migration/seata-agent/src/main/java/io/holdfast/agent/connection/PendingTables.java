package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.AtTables;
import io.holdfast.agent.sql.CascadeSources;
import io.holdfast.agent.sql.Database;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Reference;
import io.holdfast.agent.sql.StoredDefinitions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The new AT tables of a local transaction. They are announced between the registration of its branch and its commit, so that refused
 * work leaves no permanent entry. Each instance is confined like its connection.
 */
final class PendingTables {

    private static final Map<Connection, PendingTables> PENDING = Collections.synchronizedMap(new WeakHashMap<>());

    private final String xid;
    private final Set<Reference> tables = new HashSet<>();

    private PendingTables(String xid) {
        this.xid = xid;
    }

    /** The work of a {@code @GlobalLock} method is decided with its local transaction. */
    static void add(Connection connection, String table, Effect effect) throws SQLException {
        String xid = Seata.xid();
        if (xid == null) {
            return;
        }
        Scope.INTERNAL.push();
        try {
            for (Reference each : affectedBy(Reference.toTable(Database.of(connection), table, effect), connection)) {
                if (!AtTables.isAnnounced(each)) {
                    PENDING.computeIfAbsent(connection, key -> new PendingTables(xid)).tables.add(each);
                }
            }
        } finally {
            Scope.pop();
        }
    }

    private static Set<Reference> affectedBy(Reference table, Connection connection) throws SQLException {
        if (!table.database.isPostgres()) {
            Set<Reference> affected = CascadeSources.of(table, connection);
            affected.add(table);
            return affected;
        }
        return AtTables.isAnnounced(table)
                ? Collections.emptySet()
                : new HashSet<>(StoredDefinitions.withBaseTables(table, connection, true));
    }

    /** @param commitsBranch whether Seata's proxy has registered a branch, and commits it now */
    static void beforeEnd(Connection connection, boolean commitsBranch) throws SQLException {
        PendingTables pending = PENDING.remove(connection);
        if (pending == null || !commitsBranch) {
            return;
        }
        try {
            AtTables.announce(pending.tables, pending.xid);
        } catch (SQLException e) {
            // Callers assume that a failed commit has ended the transaction.
            connection.rollback();
            throw e;
        }
    }
}
