package io.holdfast.seata.translation;

import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.RecoveryDirection;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.seata.codec.GlobalStatus;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the reported ends of state machines that may have left wrong data. Thread-safe. */
final class MachineReview {

    private final TranslationOptions options;
    private final InstantSource clock;
    private final Reachability reachability;

    MachineReview(TranslationOptions options, InstantSource clock,
            Reachability reachability) {
        this.reachability = reachability;
        this.options = options;
        this.clock = clock;
    }

    /** @param before the transaction before the report is applied; null if it is lost, has expired or began at another coordinator */
    CompletableFuture<List<Incident>> doubts(@Nullable Transaction before, String application, GlobalStatus end) {
        return doubtAboutEngine(before, application, end).thenCombine(doubtAboutStates(before, end),
                (ofEngine, ofStates) -> Stream.concat(ofEngine.stream(), ofStates.stream()).toList());
    }

    /** An HTTP client repeats its call to a crashed service. The engine takes the refused connection for a failure without effects. */
    private CompletableFuture<Optional<Incident>> doubtAboutStates(@Nullable Transaction before, GlobalStatus end) {
        return before == null || end != GlobalStatus.ROLLBACKED || options.accepts(Risk.FAILED_STATES)
                ? CompletableFuture.completedFuture(Optional.empty())
                : reachability.isConnectedSince(Reachability.ANY_APPLICATION, before.terms().createdWallMillis())
                        .thenApply(isSafe -> isSafe ? Optional.empty() : Optional.of(Incident.INTERRUPTED_STATE));
    }

    private CompletableFuture<Optional<Incident>> doubtAboutEngine(@Nullable Transaction before, String application,
            GlobalStatus end) {
        Incident incident = before == null ? null : doubtAboutEnd(before, end);
        if (incident != null || options.accepts(Risk.UNREPORTED_RECOVERIES)) {
            return CompletableFuture.completedFuture(Optional.ofNullable(incident));
        }
        return before == null
                ? CompletableFuture.completedFuture(Optional.of(Incident.UNREPORTED_RECOVERY))
                : reachability.isConnectedSince(application, before.terms().createdWallMillis())
                        .thenApply(
                                isSafe -> isSafe ? doubtAboutFirstEnd(end) : Optional.of(Incident.INTERRUPTED_ENGINE));
    }

    /** Once the application has called {@code compensate()}, the original run continues without reporting its end. */
    private static Optional<Incident> doubtAboutFirstEnd(GlobalStatus end) {
        return end == GlobalStatus.ROLLBACKED ? Optional.of(Incident.COMPENSATED_MACHINE) : Optional.empty();
    }

    private @Nullable Incident doubtAboutEnd(Transaction before, GlobalStatus end) {
        if (!(before.terms().kindTerms() instanceof KindTerms.StateMachine machine)) {
            return hasXaBranch(before) && !options.accepts(Risk.XA_VISIBILITY) ? Incident.MACHINE_AFTER_XA : null;
        }
        if (endsRecovery(before, machine) && !options.accepts(Risk.STATE_MACHINE_RECOVERIES)) {
            return Incident.RECOVERED_MACHINE;
        }
        if (end == GlobalStatus.FINISHED && !options.accepts(Risk.UNCOMPENSATED_FAILURES)) {
            return Incident.UNCOMPENSATED_FAILURE;
        }
        return end == GlobalStatus.COMMITTED && hasFailedBranch(before) && !options.accepts(Risk.FAILED_AT_BRANCHES)
                ? Incident.FAILED_AT_BRANCH
                : null;
    }

    /** Whether a state that runs now needs an incident. No timeout would notice a crash of a state machine that has ended before. */
    static boolean isResumed(Transaction transaction, TranslationOptions options) {
        return transaction.terms().kindTerms() instanceof KindTerms.StateMachine && !transaction.isPrepared()
                && !options.accepts(Risk.STATE_MACHINE_RECOVERIES);
    }

    /** Even a repeated outcome proves nothing: after a failed {@code forward()}, a client reports its earlier compensation again. */
    private boolean endsRecovery(Transaction before, KindTerms.StateMachine machine) {
        return !before.isPrepared() || machine.direction() != RecoveryDirection.AFTER_TIMEOUT
                || clock.millis() - before.terms().createdWallMillis() >= machine.timeoutMillis()
                || before.audit().stream().anyMatch(line -> line.action() == Command.OperatorAction.RETRY);
    }

    private static boolean hasFailedBranch(Transaction transaction) {
        return transaction.branches().stream()
                .anyMatch(branch -> !branch.isRefused() && Objects.requireNonNull(branch.resource()).hasFailed());
    }

    private static boolean hasXaBranch(Transaction transaction) {
        return transaction.branches().stream()
                .anyMatch(branch -> Objects.requireNonNull(branch.resource()).type() == ResourceType.XA);
    }
}
