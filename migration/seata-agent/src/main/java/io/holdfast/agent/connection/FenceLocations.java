package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.BranchNote;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.table.BranchLog;
import io.holdfast.agent.table.Location;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/**
 * Stores the location and table of the fence with each branch. Elsewhere, as in another deployment or on a connection whose schema has changed,
 * a Cancel would find no fence row and succeed. Thread-safe.
 */
final class FenceLocations {

    private static final Pattern USES_FENCE = Pattern.compile("\"useTCCFence\"\\s*+:\\s*+true");
    private static final Pattern ACTION = Pattern.compile("\"actionName\"\\s*+:\\s*+\"([^\"]++)");

    private static volatile @Nullable DataSource source;
    private static volatile @Nullable Class<?> handler;

    private FenceLocations() {
    }

    static List<Hook> hooks() {
        List<Hook> hooks = new ArrayList<>(Arrays.asList(FenceTableName.hook(),
                Hook.onSeata("rm.AbstractResourceManager", ElementMatchers.namedOneOf("branchRegister", "branchReport"),
                        FenceLocations::store),
                Hook.onSeata("rm.tcc.store.db.TCCFenceStoreDataBaseDAO", "queryTCCFenceDO", FenceLocations::findRow),
                Hook.onSeata("integration.tx.api.fence.store.db.CommonFenceStoreDataBaseDAO", "queryCommonFenceDO",
                        FenceLocations::findRow)));
        Seata.FENCE_HANDLERS
                .forEach(name -> hooks.add(Hook.onSeata(name, "setDataSource", FenceLocations::configure)));
        return hooks;
    }

    /** Later, the pool can return a connection whose schema a borrower has changed. */
    private static @Nullable Completion configure(Call call) {
        DataSource configured = (DataSource) call.arguments()[0];
        handler = call.type();
        source = configured;
        try {
            if (configured != null) {
                RoutedActions.probe(configured, Thread.currentThread().getContextClassLoader());
            }
        } catch (RuntimeException e) {
            Logger.getLogger(FenceLocations.class.getName()).log(Level.FINE,
                    "The first Try will read the schema of the fence", e);
        }
        return null;
    }

    /** Both requests have the data as their fifth argument, and a report replaces it. */
    private static @Nullable Completion store(Call request) {
        DataSource fence = source;
        String data = (String) request.arguments()[4];
        if (fence != null && data != null && data.startsWith("{") && usesFence(data)
                && isCovered(data)) {
            String named = BranchNote.FENCE_TABLE.addTo(data, FenceTableName.of(Objects.requireNonNull(handler)));
            request.arguments()[4] = RoutedActions.defaultOf(fence)
                    .map(location -> BranchNote.FENCE_LOCATION.addTo(named, location.fingerprint())).orElse(named);
        }
        return null;
    }

    /** @param data the JSON of a branch */
    static boolean usesFence(String data) {
        return USES_FENCE.matcher(data).find();
    }

    private static boolean isCovered(String data) {
        Matcher action = ACTION.matcher(data);
        return action.find() && !Waiver.MOVED_FENCE.lists(action.group(1));
    }

    private static @Nullable Completion findRow(Call query) {
        PhaseTwo phase = PhaseTwo.current().orElse(null);
        if (phase == null || Waiver.MOVED_FENCE.lists(phase.action)) {
            return null;
        }
        BranchLog.Search search = BranchLog.FENCE.beginSearch(phase.xid, (Long) query.argument(2));
        return () -> {
            // Phase 2 keeps the row, so a repetition expects it too.
            if (query.failure() == null && query.result() == null) {
                checkMiss(search, FenceTableName.in(query.target()), phase.data, (Connection) query.argument(0));
            }
        };
    }

    private static void checkMiss(BranchLog.Search search, String table, String data, Connection connection)
            throws Exception {
        requireTable(table, data);
        Completion leave = Scope.INTERNAL.enter();
        try {
            Location actual = RoutedActions.locationOf(connection).orElse(null);
            if (actual != null) {
                BranchNote.FENCE_LOCATION.in(data).ifPresent(fingerprint -> requireLocation(fingerprint, actual));
                DatabaseMetaData database = connection.getMetaData();
                search.missIn(table, database.getConnection(), database.getDatabaseProductName().equals("PostgreSQL"));
            }
        } catch (SQLException e) {
            // The client's method declares no checked exception.
            throw new IllegalStateException(e.getMessage(), e);
        } finally {
            leave.run();
        }
    }

    private static void requireTable(String table, String data) {
        BranchNote.FENCE_TABLE.differingFrom(table, data).ifPresent(original -> {
            throw new IllegalStateException(Veto.refuse("phase 2 finds no fence row in " + table
                    + ", but its Try has used the table " + original
                    + ". Restore the log-table-name of the fence until its branches have ended"));
        });
    }

    private static void requireLocation(String fingerprint, Location actual) {
        if (!actual.matches(fingerprint)) {
            throw new IllegalStateException(Veto.refuse("phase 2 finds no fence row in " + actual
                    + ", but its Try has used another URL or schema. Give each deployment with a database of its own another"
                    + " application id, and restore the schema of a connection before you close it. If the database has only"
                    + " moved, list the action in " + Waiver.MOVED_FENCE.property()
                    + " until its branches have ended"));
        }
    }
}
