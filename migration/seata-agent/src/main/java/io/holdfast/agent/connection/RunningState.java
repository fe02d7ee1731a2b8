package io.holdfast.agent.connection;

import io.holdfast.agent.connection.StateDeclaration.Access;
import io.holdfast.agent.handoff.LostXid;
import io.holdfast.agent.handoff.Submitter;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Tokens;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The method of a state on this thread. Its local work stays part of the state machine while it suspends the xid for a call. */
public final class RunningState {

    private static final ThreadLocal<@Nullable RunningState> CURRENT = new ThreadLocal<>();

    private final @Nullable String xid = Seata.xid();
    private final StateDeclaration declaration;
    private final StepCalls stepCalls;
    private final Runnable stopObserving;
    private final @Nullable Runnable stopFollowingTasks;

    private RunningState(StateDeclaration declaration) {
        this.declaration = declaration;
        stepCalls = new StepCalls(declaration);
        stopFollowingTasks = xid != null && (declaration.needsFence() || declaration.access == Access.READ)
                ? LostXid.followFence(xid, Submitter.STATE)
                : null;
        stopObserving = Veto.observe(reason -> {
            if (xid != null && Seata.xid() == null) {
                Veto.cast(xid, reason);
            }
        });
    }

    public static RunningState enter(StateDeclaration declaration) {
        RunningState state = new RunningState(declaration);
        CURRENT.set(state);
        return state;
    }

    public void leave() {
        stopObserving.run();
        Optional.ofNullable(stopFollowingTasks).ifPresent(Runnable::run);
        CURRENT.remove();
    }

    /** For a method that has returned. Names the mistake, if that result contradicts its calls of the Saga fence. */
    public Optional<String> objectionTo(@Nullable Object result) {
        return stepCalls.objectionTo(result);
    }

    static Optional<String> xid() {
        return Optional.ofNullable(CURRENT.get()).map(state -> state.xid);
    }

    static Optional<StepCalls> stepCalls() {
        return Optional.ofNullable(CURRENT.get()).map(state -> state.stepCalls);
    }

    static void checkWrite(Tokens sql) throws SQLException {
        RunningState state = CURRENT.get();
        if (state == null || Tables.areUnmanaged(sql)) {
            return;
        }
        String name = state.declaration.name;
        if (state.declaration.access == Access.READ) {
            throw new SQLException(Veto.refuse("the state " + name
                    + " declares in IsForUpdate that it only reads, so no compensation would undo its write."
                    + " Give it a CompensateState. If the write may remain, list its table in "
                    + Waiver.UNMANAGED_TABLES.property()));
        }
        if (!state.stepCalls.isInFence() && state.declaration.needsFence()) {
            throw new SQLException(Veto.refuse("the state " + name
                    + " writes outside the Saga fence, so a retry could repeat its work, and a compensation undo what it has not done."
                    + " Use SagaFence. If it has a fence of its own, list it in " + Waiver.NO_FENCE.property()));
        }
    }
}
