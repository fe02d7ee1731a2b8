package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The method of a state, or a request of a state, a Saga action or a phase 2, on this thread. Its work stays part of the Saga while it suspends the xid. */
public final class RunningState {

    private static final ThreadLocal<@Nullable RunningState> CURRENT = new ThreadLocal<>();

    private final @Nullable RunningState outer = CURRENT.get();
    private final @Nullable String xid;
    private final boolean checksStatements;
    private final StepCalls stepCalls;
    private final Runnable stopObserving;

    private RunningState(StepDeclaration declaration, @Nullable String xid, StepCalls stepCalls) {
        this.xid = xid;
        checksStatements = declaration.access != StepDeclaration.Access.PHASE_TWO || declaration.needsFence();
        this.stepCalls = stepCalls;
        stopObserving = Veto.observe(reason -> {
            if (xid != null && Seata.xid() == null) {
                Veto.cast(xid, reason);
            }
        });
    }

    public static RunningState enter(StepDeclaration declaration) {
        // All attempts of a state share their steps.
        return enter(new RunningState(declaration, Seata.xid(), StepCalls.begin(declaration, Seata.xid(), () -> "")));
    }

    static RunningState enter(CallingStep step) {
        return enter(new RunningState(step.declaration, step.xid, StepCalls.begin(step)));
    }

    private static RunningState enter(RunningState state) {
        CURRENT.set(state);
        return state;
    }

    public void leave() {
        stopObserving.run();
        stepCalls.end();
        CURRENT.set(outer);
    }

    /** For a method that has returned. Names the mistake, if that result contradicts its calls of the Saga fence. */
    public Optional<String> objectionTo(@Nullable Object result) {
        return stepCalls.outcome().objectionTo(result);
    }

    StepCalls stepCalls() {
        return stepCalls;
    }

    /** Empty within a transaction that the state has begun. */
    static Optional<String> xid() {
        return Optional.ofNullable(CURRENT.get()).filter(state -> state.checksStatements).map(state -> state.xid)
                .filter(xid -> Seata.xid() == null || xid.equals(Seata.xid()));
    }
}
