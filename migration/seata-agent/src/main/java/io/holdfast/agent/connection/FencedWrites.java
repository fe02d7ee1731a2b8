package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the writes of a fenced TCC method on the connection of its fence row. Confined to its thread. */
final class FencedWrites {

    private static final ThreadLocal<@Nullable FencedWrites> CURRENT = new ThreadLocal<>();

    private final String action;
    /** That of the first write, which is the fence row. */
    private @Nullable Connection fenced;

    private FencedWrites(String action) {
        this.action = action;
    }

    static List<Hook> hooks() {
        List<Hook> hooks = new ArrayList<>();
        for (String handler : Seata.FENCE_HANDLERS) {
            hooks.add(Hook.onSeata(handler, "prepareFence", call -> enter((String) call.argument(2))));
            // This excludes listeners after the commit, whose refusal would cause no retry.
            hooks.add(Hook.onSeata(handler, "updateStatusAndInvokeTargetMethod",
                    call -> PhaseTwo.current().map(phase -> enter(phase.action)).orElse(null)));
        }
        return hooks;
    }

    private static Completion enter(String action) {
        FencedWrites outer = CURRENT.get();
        CURRENT.set(new FencedWrites(action));
        return () -> CURRENT.set(outer);
    }

    static void requireCovered(Connection connection, Tokens write) throws SQLException {
        FencedWrites current = CURRENT.get();
        if (current == null) {
            return;
        }
        if (current.fenced == null) {
            current.fenced = connection;
        } else if (!current.fenced.equals(connection) && !Tables.areUnmanaged(write)
                && !Waiver.PARTIAL_FENCE.lists(current.action)) {
            throw new SQLException(Veto
                    .refuse("the action " + current.action + " writes on a connection that its fence does not cover."
                            + " Use that of its Spring transaction, or set " + Waiver.PARTIAL_FENCE.property()));
        }
    }
}
