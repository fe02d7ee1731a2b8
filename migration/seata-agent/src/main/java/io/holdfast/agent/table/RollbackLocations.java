package io.holdfast.agent.table;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.BranchNote;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Where the rollbacks of each resource run. One that finds no undo log there reports success. Thread-safe. */
final class RollbackLocations {

    /** By resource ID. The client also keeps each resource until the process ends. */
    private static final Map<String, Location> LOCATIONS = new ConcurrentHashMap<>();
    private static final Set<String> AMBIGUOUS = ConcurrentHashMap.newKeySet();
    private static final ThreadLocal<String> BRANCH_DATA = new ThreadLocal<>();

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
        if (!Seata.undoItemsOf(proxy).isEmpty()) {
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

    /** The rollback can reach a process with another configuration. */
    static @Nullable Completion onBranch(Call registration) {
        Location location = LOCATIONS.get(String.valueOf(registration.arguments()[1]));
        if (location != null && String.valueOf(registration.arguments()[0]).equals(Seata.Mode.AT.name())) {
            String data = BranchNote.UNDO_TABLE.addTo((String) registration.arguments()[4], undoTable());
            registration.arguments()[4] = BranchNote.UNDO_LOCATION.addTo(data, location.fingerprint());
        }
        return null;
    }

    static Completion onRollback(Call call) {
        return Scope.enter(BRANCH_DATA, Objects.toString(call.arguments()[4], ""));
    }

    /** For a rollback that has found no undo log. */
    static void requireThatOfWriter(Session session) throws SQLException {
        String data = Objects.toString(BRANCH_DATA.get(), "");
        Optional<String> table = BranchNote.UNDO_TABLE.differingFrom(undoTable(), data);
        if (table.isPresent()) {
            throw new Refusal("a rollback finds no undo log in " + undoTable() + ", but its branch has used the table "
                    + table.get() + "; restore client.undo.logTable until its transactions have ended");
        }
        Optional<String> fingerprint = BranchNote.UNDO_LOCATION.in(data);
        Location actual = session.location();
        if (fingerprint.isPresent() && !actual.matches(fingerprint.get())) {
            throw new Refusal("a rollback finds no undo log in " + actual + ", but its branch has used another schema;"
                    + " restore the user and search path until its transactions have ended, and name currentSchema in each URL");
        }
    }

    static String undoTable() {
        return String.valueOf(Members.field(Seata.type(ClientClasses.UNDO_LOGS), "UNDO_LOG_TABLE_NAME"));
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
