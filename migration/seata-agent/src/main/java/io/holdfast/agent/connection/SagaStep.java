package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.nameEndsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArgument;

import io.holdfast.agent.handoff.LostXid;
import io.holdfast.agent.handoff.Submitter;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.hook.Spring;
import io.holdfast.agent.persistence.BoundSessions;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Tokens;
import io.holdfast.agent.sql.Upsert;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Checks the work within the {@code SagaFence} that applications copy from the example. Confined to its thread. */
final class SagaStep {

    private enum Phase {
        WORK("the work", Waiver.EMPTY_TRY, Submitter.SAGA_STEP),
        COMPENSATION("the compensation", Waiver.EMPTY_CANCEL, Submitter.FENCED_PHASE_TWO);

        final String text;
        final Waiver emptiness;
        final Submitter submitter;

        Phase(String text, Waiver emptiness, Submitter submitter) {
            this.submitter = submitter;
            this.text = text;
            this.emptiness = emptiness;
        }
    }

    private static final String FENCE = ".SagaFence";
    private static final ThreadLocal<@Nullable SagaStep> CURRENT = new ThreadLocal<>();

    private final Phase phase;
    private final String name;
    private final MissedWrites missedWrites = new MissedWrites();
    private boolean hasWritten;

    private SagaStep(Phase phase, String name) {
        this.phase = phase;
        this.name = name;
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(nameEndsWith(FENCE), named("run").and(takesArgument(3, BooleanSupplier.class)), SagaStep::run),
                Hook.on(nameEndsWith(FENCE), named("compensate").and(takesArgument(2, Runnable.class)),
                        SagaStep::compensate),
                Hook.on(named("org.springframework.transaction.support.AbstractPlatformTransactionManager"),
                        named("getTransaction"), SagaStep::join));
    }

    private static @Nullable Completion join(Call begin) throws SQLException {
        if (isRunning()) {
            for (Connection fenced : Spring.boundConnections().values()) {
                JoinedTransactions.requireLevelOf(fenced, begin.arguments()[0]);
            }
        }
        return null;
    }

    static boolean isRunning() {
        return CURRENT.get() != null;
    }

    /** Returns the code that notes the result of a write. */
    static Optional<Completion> countRows(Call write, Tokens sql) {
        return Optional.ofNullable(CURRENT.get()).map(step -> () -> {
            step.hasWritten |= step.phase == Phase.COMPENSATION || !Upsert.of(sql).hidesDuplicate();
            step.missedWrites.note(write, sql);
        });
    }

    private static @Nullable Completion run(Call call) {
        BooleanSupplier work = (BooleanSupplier) call.argument(3);
        call.arguments()[3] = (BooleanSupplier) () -> new SagaStep(Phase.WORK, (String) call.argument(1)).check(work);
        return checkKey(call);
    }

    private static @Nullable Completion compensate(Call call) {
        Runnable undo = (Runnable) call.argument(2);
        call.arguments()[2] = (Runnable) () -> new SagaStep(Phase.COMPENSATION, (String) call.argument(1)).check(() -> {
            undo.run();
            return true;
        });
        return checkKey(call);
    }

    private boolean check(BooleanSupplier work) {
        SagaStep outer = CURRENT.get();
        String xid = Participation.current() == Participation.ACTION ? OwnFence.currentXid() : null;
        Runnable stopFollowingTasks = xid == null ? null : LostXid.followFence(xid, phase.submitter);
        CURRENT.set(this);
        try {
            boolean hasSucceeded = work.getAsBoolean();
            if (hasSucceeded) {
                requireWrite();
                requireNoCallbacks();
                missedWrites.requireNone(phase.text, name);
            }
            return hasSucceeded;
        } finally {
            CURRENT.set(outer);
            if (stopFollowingTasks != null) {
                stopFollowingTasks.run();
            }
        }
    }

    /** JPA and a MyBatis batch write only when the fence commits. */
    private void requireWrite() {
        if (!hasWritten && !phase.emptiness.lists(name) && !BoundSessions.haveDeferredWrites(Seata.xid())) {
            throw new IllegalStateException(Veto.refuse(phase.text + " of " + name
                    + " has succeeded without a write. Throw if it finds no row, or return false for a decline. An upsert that overwrites does not count."
                    + " If that is expected, list " + name + " in " + phase.emptiness.property()));
        }
    }

    private void requireNoCallbacks() {
        if (!Waiver.PARTIAL_FENCE.lists(name) && SpringCallbacks.haveApplicationWork()) {
            throw new IllegalStateException(Veto.refuse(phase.text + " of " + name
                    + " has a transaction listener, which the Saga fence skips in a retry. Call it directly, or list "
                    + name + " in " + Waiver.PARTIAL_FENCE.property()));
        }
    }

    private static @Nullable Completion checkKey(Call call) {
        StepCalls calls = RunningState.stepCalls()
                .orElse(PhaseTwo.current().map(phase -> phase.stepCalls).orElse(null));
        return calls == null ? null : calls.enter(call);
    }
}
