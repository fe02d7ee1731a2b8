package io.holdfast.seata.translation;

import io.holdfast.core.Branch;
import io.holdfast.core.Command;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants.Call;
import io.holdfast.seata.codec.ResourceIds;
import io.holdfast.seata.session.Delivery;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Finds the successful phase 2 calls that may still have left wrong data. Thread-safe. */
final class CompletionReview {

    /** A cleanup compares local times, so from another time zone it can delete a row at once. Ordinary calls complete sooner. */
    private static final long FENCE_CLEAN_MILLIS = 10_000;
    /** A Confirm fails without its row, so only an operator's repair can repeat it. */
    private static final long FENCE_REPAIR_MILLIS = 3_600_000;
    private static final String USES_FENCE = "\"useTCCFence\":true";

    private final TranslationOptions options;
    private final InstantSource clock;
    private final Reachability reachability;

    CompletionReview(TranslationOptions options, InstantSource clock,
            Reachability reachability) {
        this.reachability = reachability;
        this.options = options;
        this.clock = clock;
    }

    CompletableFuture<Optional<Incident>> doubt(Transaction transaction, Resource resource, Call call,
            Delivery delivery) {
        Incident incident = doubtAboutCall(transaction, resource, call, delivery);
        if (incident != null || !mayNeedDelayedContext(transaction, resource, call)) {
            return CompletableFuture.completedFuture(Optional.ofNullable(incident));
        }
        CompletableFuture<Boolean> wasReachable = delivery.isFromOrigin() && !mayHaveRunningAction(transaction)
                ? reachability.isConnectedSince(resource.client().application(),
                        transaction.terms().createdWallMillis())
                : CompletableFuture.completedFuture(false);
        return wasReachable.thenApply(isSafe -> isSafe ? Optional.empty() : Optional.of(Incident.LOST_CONTEXT));
    }

    /** A failed report throws, so its transaction commits only after a retry of the action. */
    private boolean mayNeedDelayedContext(Transaction transaction, Resource resource, Call call) {
        return isAction(resource) && !options.accepts(Risk.DELAYED_CONTEXTS)
                && (!call.operation().isForward() || mayHaveBeenRetried(transaction, resource));
    }

    /** A delayed registration can follow that of its retry, so the order proves nothing. */
    static boolean mayHaveBeenRetried(Transaction transaction, Resource action) {
        int count = 0;
        for (Branch branch : transaction.branches()) {
            Resource other = Objects.requireNonNull(branch.resource());
            if (other.id().equals(action.id()) && other.client().application().equals(action.client().application())) {
                count++;
            }
        }
        return count > 1;
    }

    static boolean isAction(Resource resource) {
        return resource.type() == ResourceType.TCC || resource.type() == ResourceType.SAGA;
    }

    private static boolean usesFence(Call call) {
        return new String(call.body().bytes(), StandardCharsets.UTF_8).contains(USES_FENCE);
    }

    private @Nullable Incident doubtAboutCall(Transaction transaction, Resource resource, Call call,
            Delivery delivery) {
        if (resource.type() == ResourceType.XA && ResourceIds.hidesPreparedBranches(resource.id())
                && (!delivery.isFromOrigin() || call.mayBeRepetition()) && !options.accepts(Risk.XA_FAILOVERS)) {
            return Incident.XA_FAILOVER;
        }
        if (call.operation().isForward()) {
            if (call.mayBeRepetition() && isFencedAndOlder(transaction, call, FENCE_REPAIR_MILLIS)
                    && !options.accepts(Risk.FENCE_CLEANUP)) {
                return Incident.LATE_CONFIRM;
            }
            return resource.type() == ResourceType.TCC && mayHaveBeenRetried(transaction, resource)
                    ? doubtAboutRetry(call)
                    : null;
        }
        if (isAction(resource) && !options.accepts(Risk.XA_IN_ACTIONS)
                && precedes(transaction, call, ResourceType.XA)) {
            return Incident.XA_IN_ACTION;
        }
        Incident ofBranch = switch (resource.type()) {
            // Its author relies on a fence that does not cover the compensation.
            case SAGA -> (usesFence(call) || call.mayBeRepetition() || mayHaveRunningAction(transaction))
                    && !options.accepts(Risk.UNFENCED_COMPENSATIONS)
                            ? Incident.UNFENCED_COMPENSATION
                            : null;
            case TCC -> mayHaveLostFence(transaction, call) && !options.accepts(Risk.FENCE_CLEANUP)
                    ? Incident.LATE_CANCEL
                    : null;
            case AT, XA -> null;
        };
        return ofBranch == null && isAction(resource) && !options.accepts(Risk.AT_IN_ACTIONS)
                && precedes(transaction, call, ResourceType.AT) ? Incident.AT_IN_ACTION : ofBranch;
    }

    /** A fence covers one branch, and each attempt has its own. */
    private @Nullable Incident doubtAboutRetry(Call call) {
        if (!options.accepts(Risk.UNFENCED_CONFIRMS) && !usesFence(call)) {
            return Incident.CONFIRM_WITHOUT_TRY;
        }
        return options.accepts(Risk.RETRIED_ACTIONS) ? null : Incident.RETRIED_ACTION;
    }

    /** Only the launcher waits for its actions before it decides. */
    private static boolean mayHaveRunningAction(Transaction transaction) {
        return Statuses.hasExpired(transaction)
                || transaction.audit().stream().anyMatch(line -> line.action() == Command.OperatorAction.CANCEL);
    }

    private boolean isFencedAndOlder(Transaction transaction, Call call, long millis) {
        return clock.millis() - transaction.decidedWallMillis() >= millis && usesFence(call);
    }

    /** A client deletes all fence rows of an xid once any of its branches has been complete for the clean period. */
    private boolean mayHaveLostFence(Transaction transaction, Call call) {
        return isFencedAndOlder(transaction, call, FENCE_CLEAN_MILLIS)
                && transaction.branches().stream().map(branch -> Objects.requireNonNull(branch.resource()).type())
                        .filter(type -> type == ResourceType.TCC).count() > 1;
    }

    /** Clients do not report the end of an action, so any later branch may be part of it. */
    private static boolean precedes(Transaction transaction, Call call, ResourceType type) {
        return transaction.branches().stream().dropWhile(branch -> !branch.branchId().equals(call.branchId())).skip(1)
                .filter(branch -> !branch.isRefused())
                .map(branch -> Objects.requireNonNull(branch.resource()))
                .anyMatch(later -> later.type() == type);
    }
}
