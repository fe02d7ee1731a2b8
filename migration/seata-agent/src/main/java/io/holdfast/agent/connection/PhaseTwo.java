package io.holdfast.agent.connection;

import io.holdfast.agent.connection.StepDeclaration.Direction;
import io.holdfast.agent.handoff.InProcessCalls;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** A running Confirm, Cancel or compensation, for which the client binds no xid. Confined to its thread. */
final class PhaseTwo {

    private static final List<String> COMPLETED = Arrays.asList("PhaseTwo_Committed", "PhaseTwo_Rollbacked");
    private static final ThreadLocal<@Nullable PhaseTwo> CURRENT = new ThreadLocal<>();

    final String xid;
    final String action;
    /** What the branch has registered or last reported. */
    final String data;
    final Direction direction;

    private PhaseTwo(Call call) {
        xid = (String) call.argument(1);
        action = (String) call.argument(3);
        data = Objects.toString(call.arguments()[4], "");
        // A fenced Try cannot have called the Saga fence, so its Cancel has nothing to compensate there.
        direction = call.name().equals("branchCommit") || FenceLocations.usesFence(data)
                ? Direction.FORWARD
                : Direction.BACKWARD;
    }

    static Hook hookOn(String className, Function<PhaseTwo, StepDeclaration> declarationOf) {
        return Hook.onSeata(className, ElementMatchers.namedOneOf("branchCommit", "branchRollback"), call -> {
            PhaseTwo phase = new PhaseTwo(call);
            CURRENT.set(phase);
            StepDeclaration declared = declarationOf.apply(phase);
            StepCalls steps = StepCalls.begin(declared, phase.xid, () -> call.argument(2));
            BooleanSupplier hasRolledBack = LocalRollbacks.watchMarks();
            // An xid that the method binds would stay on this pooled thread.
            Completion restoreContext = InProcessCalls.keepContext();
            return () -> {
                CURRENT.remove();
                steps.end();
                boolean isCompleted = COMPLETED.contains(String.valueOf(call.result()));
                if (hasRolledBack.getAsBoolean() && isCompleted) {
                    Veto.raiseIncident((String) call.argument(1),
                            "phase 2 has reported success after setRollbackOnly(), a fallback or a rollback to a savepoint, or after a session has discarded queued writes. Throw an exception instead");
                }
                restoreContext.run();
                // The commit of a Saga action runs no method.
                if (isCompleted && (declared.compensation == null || call.name().equals("branchRollback"))) {
                    retryIfInconsistent(call, steps);
                }
            };
        });
    }

    /** After an exception, the client would fail to encode its response. */
    private static void retryIfInconsistent(Call call, StepCalls steps) {
        try {
            steps.requireConsistentSuccess();
        } catch (IllegalStateException refusal) {
            Logger.getLogger(PhaseTwo.class.getName()).log(Level.SEVERE,
                    "Phase 2 of " + call.argument(1) + " will be retried", refusal);
            call.returnInstead(
                    Members.get(((Enum<?>) Objects.requireNonNull(call.result())).getDeclaringClass(), "valueOf",
                            call.name().equals("branchCommit")
                                    ? "PhaseTwo_CommitFailed_Retryable"
                                    : "PhaseTwo_RollbackFailed_Retryable"));
        }
    }

    static Optional<PhaseTwo> current() {
        return Optional.ofNullable(CURRENT.get());
    }
}
