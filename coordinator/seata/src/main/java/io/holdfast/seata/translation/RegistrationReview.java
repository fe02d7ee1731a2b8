package io.holdfast.seata.translation;

import io.holdfast.core.Branch;
import io.holdfast.core.Resource;
import io.holdfast.core.Transaction;
import io.holdfast.core.lock.Row;
import io.holdfast.seata.session.IdGenerator;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Finds the registrations that suggest a defect in the calls between applications. Thread-safe. */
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

    private static boolean outlivesTransaction(Transaction decided, long branchId) {
        return Statuses.isCommitted(decided)
                || IdGenerator.issuedAtMillis(branchId) - decided.decidedWallMillis() >= LATE_CALL_MILLIS;
    }

    /** The retry of an insert can have other keys, so this compares tables. */
    private static boolean repeatsWrite(Transaction transaction, String branchId, Resource added) {
        String application = added.client().application();
        if (added.locks().rows().isEmpty() || GlobalRequests.isLauncher(application, transaction)) {
            return false;
        }
        Set<String> tables = tablesOf(added);
        for (Branch branch : transaction.branches()) {
            Resource earlier = Objects.requireNonNull(branch.resource());
            if (!branch.branchId().equals(branchId) && earlier.client().application().equals(application)
                    && earlier.id().equals(added.id()) && tablesOf(earlier).equals(tables)) {
                return true;
            }
        }
        return false;
    }

    private static Set<String> tablesOf(Resource resource) {
        return resource.locks().rows().stream().map(Row::table).collect(Collectors.toSet());
    }
}
