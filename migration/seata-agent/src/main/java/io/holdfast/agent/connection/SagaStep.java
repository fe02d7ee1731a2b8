package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.nameEndsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArgument;

import io.holdfast.agent.handoff.LostXid;
import io.holdfast.agent.handoff.Submitter;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.sql.Tokens;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Checks the work and the keys of the {@code SagaFence} that applications copy from the example. Confined to its thread. */
final class SagaStep {

    private static final String FENCE = ".SagaFence";
    private static final ThreadLocal<@Nullable SagaStep> CURRENT = new ThreadLocal<>();

    private final String name;
    private final MissedUpdates missedUpdates = new MissedUpdates();

    private SagaStep(String name) {
        this.name = name;
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(nameEndsWith(FENCE), named("run").and(takesArgument(3, BooleanSupplier.class)), SagaStep::run),
                Hook.on(nameEndsWith(FENCE), named("compensate").and(takesArgument(2, Runnable.class)),
                        SagaStep::compensate));
    }

    static boolean isRunning() {
        return CURRENT.get() != null;
    }

    /** Returns the code that notes the result of a write. */
    static Optional<Completion> countRows(Call write, Tokens sql) {
        return Optional.ofNullable(CURRENT.get()).map(step -> () -> {
            if (write.failure() == null) {
                step.missedUpdates.note(write, sql);
            }
        });
    }

    private static Completion run(Call call) {
        BooleanSupplier work = (BooleanSupplier) call.argument(3);
        call.arguments()[3] = (BooleanSupplier) () -> new SagaStep((String) call.argument(1)).check("the step", work);
        return requireNewKey(call);
    }

    private static Completion compensate(Call call) {
        Runnable undo = (Runnable) call.argument(2);
        call.arguments()[2] = (Runnable) () -> new SagaStep((String) call.argument(1)).check("the compensation", () -> {
            undo.run();
            return true;
        });
        return requireNewKey(call);
    }

    private boolean check(String phase, BooleanSupplier work) {
        SagaStep outer = CURRENT.get();
        String xid = Participation.current() == Participation.ACTION ? OwnFence.currentXid() : null;
        Runnable stopFollowingTasks = xid == null ? null : LostXid.followFence(xid, Submitter.SAGA_STEP);
        CURRENT.set(this);
        try {
            boolean hasSucceeded = work.getAsBoolean();
            if (hasSucceeded) {
                missedUpdates.requireNone(phase, name);
            }
            return hasSucceeded;
        } finally {
            CURRENT.set(outer);
            if (stopFollowingTasks != null) {
                stopFollowingTasks.run();
            }
        }
    }

    /** The fence takes a second call for a retry, and skips it. A real retry follows a failure, or is another attempt of the state. */
    private static Completion requireNewKey(Call call) {
        List<Object> key = Arrays.asList(call.name(), call.arguments()[0], call.arguments()[1]);
        Set<Object> completed = RunningState.completedSteps()
                .orElse(PhaseTwo.current().map(phase -> phase.completedSteps).orElseGet(HashSet::new));
        if (completed.contains(key)) {
            throw new IllegalStateException(Veto.refuse("one call of a state or compensation passes the step '"
                    + call.argument(1) + "' to the Saga fence twice, which would skip the second."
                    + " Do all its work in one call of the fence, or give each part a key of its own"));
        }
        return () -> {
            if (call.failure() == null) {
                completed.add(key);
            }
        };
    }
}
