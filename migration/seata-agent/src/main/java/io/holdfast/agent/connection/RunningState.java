package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The method of a state on this thread. Its local work stays part of the state machine while it suspends the xid for a call. */
public final class RunningState {

    private static final ThreadLocal<@Nullable RunningState> CURRENT = new ThreadLocal<>();

    private final @Nullable String xid = Seata.xid();
    private final StepCalls stepCalls;
    private final Runnable stopObserving;

    private RunningState(StepDeclaration declaration) {
        // All attempts of a state share their steps.
        stepCalls = StepCalls.begin(declaration, xid, () -> "");
        stopObserving = Veto.observe(reason -> {
            if (xid != null && Seata.xid() == null) {
                Veto.cast(xid, reason);
            }
        });
    }

    public static RunningState enter(StepDeclaration declaration) {
        RunningState state = new RunningState(declaration);
        CURRENT.set(state);
        return state;
    }

    public void leave() {
        stopObserving.run();
        stepCalls.end();
        CURRENT.remove();
    }

    /** For a method that has returned. Names the mistake, if that result contradicts its calls of the Saga fence. */
    public Optional<String> objectionTo(@Nullable Object result) {
        return stepCalls.objectionTo(result);
    }

    static Optional<String> xid() {
        return Optional.ofNullable(CURRENT.get()).map(state -> state.xid);
    }
}
