package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.table.Location;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/**
 * Stores the location of the fence with each branch. Elsewhere, as in another deployment or on a connection whose schema has changed, a Cancel
 * would find no fence row and succeed. Thread-safe.
 */
final class FenceLocations {

    /** The client reads only the member {@code actionContext} of the data. */
    private static final String MEMBER = "\"holdfastFence\":\"";
    private static final Pattern STORED = Pattern.compile("^\\{" + MEMBER + "([^\"]++)");
    private static final Pattern USES_FENCE = Pattern.compile("\"useTCCFence\"\\s*+:\\s*+true");
    private static final Pattern ACTION = Pattern.compile("\"actionName\"\\s*+:\\s*+\"([^\"]++)");

    private static volatile @Nullable DataSource source;

    private FenceLocations() {
    }

    static List<Hook> hooks() {
        List<Hook> hooks = new ArrayList<>(Arrays.asList(
                Hook.onSeata("rm.AbstractResourceManager", ElementMatchers.namedOneOf("branchRegister", "branchReport"),
                        FenceLocations::store),
                Hook.onSeata("rm.tcc.store.db.TCCFenceStoreDataBaseDAO", "queryTCCFenceDO", FenceLocations::findRow),
                Hook.onSeata("integration.tx.api.fence.store.db.CommonFenceStoreDataBaseDAO", "queryCommonFenceDO",
                        FenceLocations::findRow)));
        Seata.FENCE_HANDLERS
                .forEach(handler -> hooks.add(Hook.onSeata(handler, "setDataSource", FenceLocations::configure)));
        return hooks;
    }

    /** Later, the pool can return a connection whose schema a borrower has changed. */
    private static @Nullable Completion configure(Call call) {
        DataSource configured = (DataSource) call.arguments()[0];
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
        if (fence != null && data != null && data.startsWith("{") && USES_FENCE.matcher(data).find()
                && isCovered(data)) {
            RoutedActions.defaultOf(fence).ifPresent(location -> request.arguments()[4] = "{" + MEMBER
                    + location.fingerprint() + "\"," + data.substring(1));
        }
        return null;
    }

    private static boolean isCovered(String data) {
        Matcher action = ACTION.matcher(data);
        return action.find() && !Waiver.PARTIAL_FENCE.lists(action.group(1));
    }

    private static @Nullable Completion findRow(Call query) {
        Matcher stored = STORED.matcher(PhaseTwo.current().filter(call -> !Waiver.PARTIAL_FENCE.lists(call.action))
                .map(call -> call.data).orElse(""));
        return stored.find() ? () -> {
            if (query.failure() == null && query.result() == null) {
                require(stored.group(1), (Connection) query.argument(0));
            }
        } : null;
    }

    private static void require(String fingerprint, Connection connection) throws Exception {
        Completion leave = Scope.INTERNAL.enter();
        try {
            Location actual = RoutedActions.locationOf(connection).orElse(null);
            if (actual != null && !actual.matches(fingerprint)) {
                throw new IllegalStateException(Veto.refuse("phase 2 finds no fence row in " + actual
                        + ", but its Try has used another URL or schema. Give each deployment with a database of its own another"
                        + " application id, and restore the schema of a connection before you close it. If the database has only"
                        + " moved, list the action in " + Waiver.PARTIAL_FENCE.property()
                        + " until its branches have ended"));
            }
        } finally {
            leave.run();
        }
    }
}
