package io.holdfast.seata.translation;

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
        boolean isOpen = transaction.state().isUndecided();
        boolean isSuspect = isOpen
                ? !options.accepts(Risk.RETRIED_WRITES) && repeatsWrite(transaction, Long.toString(branchId), added)
                : !options.accepts(Risk.LEAKED_XIDS) && outlivesTransaction(transaction, branchId);
        return isSuspect
                ? new StandingIncident(isOpen ? Incident.RETRIED_WRITE : Incident.LEAKED_XID, added.client(),
                        added.id()).recordFor(transaction.gid(), incidents)
                : CompletableFuture.completedFuture(transaction);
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
    private static boolean repeatsWrite(Transaction transaction, String branchId, Resource added) {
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
                .filter(other -> other.client().application().equals(added.client().application()))
                .anyMatch(other -> isXa
                        ? other.id().equals(added.id())
                        : !Collections.disjoint(tables, RowSpellings.logicalTables(other.locks().rows())));
    }
}
