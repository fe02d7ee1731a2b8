package io.holdfast.seata.translation;

import io.holdfast.core.Branch;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Records the failed and repeated branches that a launcher asks to commit. Its futures fail unless they are stored. Thread-safe. */
final class CommitReview {

    private final TranslationOptions options;
    private final Incident.Recorder incidents;
    private final Reachability reachability;

    CommitReview(TranslationOptions options, Incident.Recorder incidents,
            Reachability reachability) {
        this.reachability = reachability;
        this.options = options;
        this.incidents = incidents;
    }

    /** After a crash, nothing would repeat a review that follows the decision. */
    CompletableFuture<?> beforeDecision(@Nullable Transaction transaction, ResourceClient launcher) {
        if (transaction == null || !(transaction.terms().kindTerms() instanceof KindTerms.Managed)
                || !transaction.state().isUndecided()) {
            return CompletableFuture.completedFuture(launcher);
        }
        boolean commits = transaction.branches().stream().noneMatch(Branch::preventsCommit);
        CompletableFuture<?> reviewed = review(transaction, commits);
        return commits && !options.accepts(Risk.LOST_REGISTRATIONS)
                ? reviewed
                        .thenCompose(done -> reachability.isConnectedSince(Reachability.ANY_APPLICATION,
                                transaction.terms().createdWallMillis()))
                        .thenCompose(isSafe -> isSafe
                                ? CompletableFuture.completedFuture(transaction.gid())
                                : new StandingIncident(Incident.INTERRUPTED_COMMIT, launcher, "commits")
                                        .recordFor(transaction.gid(), incidents))
                : reviewed;
    }

    /** Covers the requests that have raced with the commit. */
    CompletableFuture<?> afterDecision(Transaction transaction) {
        return review(transaction, Statuses.isCommitted(transaction));
    }

    private CompletableFuture<?> review(Transaction transaction, boolean commits) {
        CompletableFuture<?> reviewed = CompletableFuture.completedFuture(transaction);
        for (Branch branch : transaction.branches()) {
            Resource resource = Objects.requireNonNull(branch.resource());
            Incident incident = resource.hasFailed()
                    ? Incident.ofIgnoredFailure(commits, branch, options)
                    : commits && isRetriedSagaAction(transaction, resource) ? Incident.RETRIED_ACTION : null;
            if (incident != null) {
                reviewed = reviewed.thenCompose(previous -> incidents.record(incident, transaction.gid(),
                        incident.partOf(branch.branchId()), resource.client(), Payload.EMPTY));
            }
        }
        return reviewed;
    }

    /** A commit does not call Saga actions, so no {@link CompletionReview} sees them. */
    private boolean isRetriedSagaAction(Transaction transaction, Resource resource) {
        return resource.type() == ResourceType.SAGA && !options.accepts(Risk.RETRIED_ACTIONS)
                && CompletionReview.mayHaveBeenRetried(transaction, resource);
    }
}
