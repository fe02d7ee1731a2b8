package io.holdfast.seata.translation;

import io.holdfast.core.Branch;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.seata.session.IdGenerator;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the registrations and lock queries that suggest a repeated, misplaced or lost write. Thread-safe. */
final class RegistrationReview {

    /** A call that has timed out in its caller can still register soon after the rollback. */
    private static final long LATE_CALL_MILLIS = 5_000;

    private final TranslationOptions options;
    private final Incident.Recorder incidents;

    RegistrationReview(TranslationOptions options, Incident.Recorder incidents) {
        this.options = options;
        this.incidents = incidents;
    }

    /** Fails unless any incident is stored. */
    CompletableFuture<?> review(Transaction transaction, long branchId, Resource added) {
        Incident incident = doubt(transaction, branchId, added);
        return incident == null
                ? CompletableFuture.completedFuture(transaction)
                : new StandingIncident(incident, added.client(), added.id()).recordFor(transaction.gid(), incidents);
    }

    private @Nullable Incident doubt(Transaction transaction, long branchId, Resource added) {
        if (!transaction.state().isUndecided()) {
            return !options.accepts(Risk.LEAKED_XIDS) && outlivesTransaction(transaction, branchId)
                    ? Incident.LEAKED_XID
                    : null;
        }
        if (CompletionReview.isAction(added)) {
            return !options.accepts(Risk.FORWARDED_ACTIONS) && isRegisteredByAnother(transaction, added)
                    ? Incident.FORWARDED_ACTION
                    : null;
        }
        return !options.accepts(Risk.RETRIED_WRITES) && canCommit(transaction)
                && repeatsWrite(transaction, Long.toString(branchId), added) ? Incident.RETRIED_WRITE : null;
    }

    /** A state machine decides in its client. */
    static boolean canCommit(Transaction undecided) {
        return undecided.isPrepared() || undecided.branches().stream().noneMatch(Branch::isRefused);
    }

    private static boolean isRegisteredByAnother(Transaction transaction, Resource action) {
        return transaction.branches().stream().map(branch -> Objects.requireNonNull(branch.resource()))
                .anyMatch(other -> other.id().equals(action.id())
                        && !other.client().application().equals(action.client().application()));
    }

    /** A query need not have a transaction, and one that meets a rollback relies on its retries. So it cannot prevent a commit. */
    CompletableFuture<?> reviewRefusedQuery(String xid, ResourceClient client) {
        return options.accepts(Risk.IGNORED_CONFLICTS)
                ? CompletableFuture.completedFuture(xid)
                : new StandingIncident(Incident.REFUSED_QUERY, client, "locks").recordFor(xid, incidents);
    }

    private static boolean outlivesTransaction(Transaction decided, long branchId) {
        return Statuses.isCommitted(decided)
                || IdGenerator.issuedAtMillis(branchId) - decided.decidedWallMillis() >= LATE_CALL_MILLIS;
    }

    /** A retry can use other keys, shards and instances, and overtake an attempt that waits for its locks. XA names no tables. */
    private boolean repeatsWrite(Transaction transaction, String branchId, Resource added) {
        boolean isXa = added.type() == ResourceType.XA;
        if (!isXa && added.locks().rows().isEmpty()) {
            return false;
        }
        Set<String> tables = RowSpellings.logicalTables(added.locks().rows());
        return Stream.concat(
                transaction.branches().stream().filter(branch -> !branch.branchId().equals(branchId))
                        .map(branch -> Objects.requireNonNull(branch.resource())),
                transaction.lockRequests().stream().filter(request -> !request.branch().branchId().equals(branchId))
                        .map(request -> request.resource()))
                .filter(other -> other.client().application().equals(added.client().application())
                        || options.aliases().mayBeSame(other.id(), added.id(), true))
                .anyMatch(other -> isXa
                        ? other.id().equals(added.id())
                        : !Collections.disjoint(tables, RowSpellings.logicalTables(other.locks().rows())));
    }
}
