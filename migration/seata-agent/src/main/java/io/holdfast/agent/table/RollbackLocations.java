package io.holdfast.agent.table;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Where the rollbacks of each resource run. One that finds no undo log there reports success. Thread-safe. */
final class RollbackLocations {

    /** By resource ID. The client also keeps each resource until the process ends. */
    private static final Map<String, Location> LOCATIONS = new ConcurrentHashMap<>();
    private static final Set<String> AMBIGUOUS = ConcurrentHashMap.newKeySet();

    private RollbackLocations() {
    }

    /** Takes a connection now, because a write that waits for a second one can exhaust the pool. */
    static @Nullable Completion onRegistration(Call call) {
        Object dataSource = call.argument(0);
        if (!Session.isSupported(dataSource)) {
            return null;
        }
        try (Connection connection = (Connection) Members.get(dataSource, "getPlainConnection")) {
            Session session = new Session(dataSource, connection);
            Location location = session.location();
            Location earlier = LOCATIONS.putIfAbsent(session.resourceId(), location);
            if (earlier != null && !earlier.matches(location)) {
                AMBIGUOUS.add(session.resourceId());
            }
            if (!connection.getAutoCommit()) {
                connection.rollback();
            }
            return null;
        } catch (SQLException e) {
            // The client fails likewise if it cannot connect while it creates a data source.
            throw new IllegalStateException("Holdfast agent: cannot read the schema of a new data source", e);
        }
    }

    /** The undo log goes to the schema of the commit, which can differ from that of its writes. */
    static @Nullable Completion onFlush(Call call) throws SQLException {
        Object proxy = call.argument(0);
        if (!((List<?>) Members.get(Members.get(proxy, "getContext"), "getUndoItems")).isEmpty()) {
            Session session = Session.of(proxy);
            try {
                require(session);
            } catch (Refusal e) {
                // Callers assume that a failed commit has ended the transaction.
                session.connection.rollback();
                throw e;
            }
        }
        return null;
    }

    static void require(Session session) throws SQLException {
        Location expected = LOCATIONS.get(session.resourceId());
        if (expected == null) {
            throw new Refusal("the resource ID of this data source is not registered; do not change it");
        }
        if (AMBIGUOUS.contains(session.resourceId())) {
            throw new Refusal(
                    "data sources with different schemas have one resource ID, so a rollback can reach the wrong one;"
                            + " name the database or currentSchema in each URL");
        }
        Location actual = session.location();
        if (!expected.matches(actual)) {
            throw new Refusal("this connection (" + actual
                    + ") has left the server or schema in which its data source rolls back ("
                    + expected + "); give each schema its own proxied data source");
        }
    }
}
