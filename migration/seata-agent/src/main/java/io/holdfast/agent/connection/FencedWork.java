package io.holdfast.agent.connection;

import io.holdfast.agent.handoff.LostXid;
import io.holdfast.agent.handoff.Submitter;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** Checks the statements of a fenced TCC method, which must all suit the one local transaction of its fence. Confined to its thread. */
final class FencedWork {

    private static final ThreadLocal<@Nullable FencedWork> CURRENT = new ThreadLocal<>();

    private final String action;
    /** That of the first write, which is the fence row. */
    private @Nullable Connection fenced;
    /** The open Spring transactions that have joined that of the fence. */
    private int joined;
    private boolean hasRead;
    /** Whether the outermost of them has begun with the snapshot and entities of an earlier read. */
    private boolean inheritsReads;
    private boolean hasWrittenSinceJoin;

    private FencedWork(String action) {
        this.action = action;
    }

    static List<Hook> hooks() {
        List<Hook> hooks = new ArrayList<>();
        for (String handler : Seata.FENCE_HANDLERS) {
            hooks.add(Hook.onSeata(handler, "prepareFence",
                    call -> enter((String) call.argument(0), (String) call.argument(2), Submitter.FENCED_TRY)));
            // This excludes listeners after the commit, whose refusal would cause no retry.
            hooks.add(Hook.onSeata(handler, "updateStatusAndInvokeTargetMethod",
                    call -> PhaseTwo.current().map(phase -> enter(phase.xid, phase.action, Submitter.FENCED_PHASE_TWO))
                            .orElse(null)));
        }
        hooks.add(Hook.on(
                ElementMatchers.named("org.springframework.transaction.support.AbstractPlatformTransactionManager"),
                ElementMatchers.namedOneOf("getTransaction", "commit", "rollback"), call -> {
                    FencedWork current = CURRENT.get();
                    return current == null || current.fenced == null ? null : () -> current.follow(call);
                }));
        return hooks;
    }

    private static Completion enter(String xid, String action, Submitter submitter) {
        FencedWork outer = CURRENT.get();
        CURRENT.set(new FencedWork(action));
        Runnable leave = Waiver.PARTIAL_FENCE.lists(action) ? null : LostXid.followFence(xid, submitter);
        return () -> {
            CURRENT.set(outer);
            if (leave != null) {
                leave.run();
            }
        };
    }

    private void follow(Call call) {
        if (!call.name().equals("getTransaction")) {
            joined--;
        } else if (call.failure() == null && joined++ == 0) {
            inheritsReads = hasRead;
            hasWrittenSinceJoin = false;
        }
    }

    static void check(Connection connection, Tokens sql, Effect effect, boolean isPostgres) throws SQLException {
        FencedWork current = CURRENT.get();
        if (current != null && effect == Effect.WRITE) {
            current.checkWrite(connection, sql);
        } else if (current != null && connection.equals(current.fenced) && Tables.isBusinessQuery(sql)) {
            current.checkRead(connection, effect, isPostgres);
        }
    }

    private void checkWrite(Connection connection, Tokens sql) throws SQLException {
        hasWrittenSinceJoin = true;
        if (fenced == null) {
            fenced = connection;
        } else if (!fenced.equals(connection) && !Tables.areUnmanaged(sql) && !Waiver.PARTIAL_FENCE.lists(action)) {
            throw new SQLException(
                    Veto.refuse("the action " + action + " writes on a connection that its fence does not cover."
                            + " Use that of its Spring transaction, or set " + Waiver.PARTIAL_FENCE.property()));
        }
    }

    /** A transaction that has taken a lock, also by a write, expects current data from then on. */
    private void checkRead(Connection connection, Effect effect, boolean isPostgres) throws SQLException {
        if (joined > 0 && inheritsReads && (effect == Effect.LOCK
                || hasWrittenSinceJoin && !isPostgres
                        && connection.getTransactionIsolation() == Connection.TRANSACTION_REPEATABLE_READ)) {
            throw new SQLException(Veto.refuse(
                    "a transaction within the action " + action + " takes locks, but shares the snapshot and entities"
                            + " of an earlier read through its fence. Lock before the first read"));
        }
        hasRead |= effect == Effect.NONE;
    }
}
