package io.holdfast.seata.translation;

import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.seata.codec.BranchStatus;
import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.Request;
import io.holdfast.seata.session.Invocation;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reviews requests that have failed with an unknown outcome. They are not repeated, because they could overwrite later ones. Thread-safe. */
public final class AbandonedRequests {

    private final TranslationOptions options;
    private final Incident.Recorder incidents;

    AbandonedRequests(TranslationOptions options, Incident.Recorder incidents) {
        this.options = options;
        this.incidents = incidents;
    }

    /** Empty if either outcome of the request is safe. */
    public static Optional<String> endangeredXid(Request request) {
        return Optional.ofNullable(switch (request) {
            case Request.OfResource branch ->
                branch.type() == MessageType.BRANCH_REGISTER && branch.branchType() != BranchType.SAGA
                        ? branch.xid()
                        : null;
            case Request.BranchReport report -> report.status() == BranchStatus.PHASE_ONE_DONE ? null : report.xid();
            case Request.Report report -> report.xid();
            case Request.Begin _,Request.OfXid _,Request.AtTables _ -> null;
        });
    }

    CompletableFuture<?> review(Coordinator coordinator, Invocation invocation) {
        String xid = endangeredXid(invocation.request()).orElseThrow();
        return switch (invocation.request()) {
            case Request.OfResource branch -> branch.branchType() == BranchType.TCC
                    ? failBranch(coordinator, invocation, xid)
                    : flagMissingWrite(coordinator, invocation, xid);
            case Request.BranchReport veto when veto.isVeto() -> BranchRequests.recordVeto(incidents, invocation, veto);
            case Request.BranchReport report -> BranchReports.recordLoss(incidents, invocation, report);
            default -> incidents.record(Incident.LOST_REPORT, xid, "end", invocation.origin(), Payload.EMPTY);
        };
    }

    /** The client has not run the Try. A later commit finds the failure itself. */
    private CompletableFuture<?> failBranch(Coordinator coordinator, Invocation invocation, String xid) {
        String branchId = Long.toString(invocation.newId());
        return Failures.submit(coordinator, new Command.Report(xid, branchId, Command.PhaseOne.FAILED, Payload.EMPTY))
                .thenCompose(reply -> {
                    Transaction transaction = GlobalRequests.ownTransaction(reply);
                    return transaction != null && transaction.branch(branchId) != null
                            && Statuses.isCommitted(transaction)
                                    ? incidents.record(Incident.CONFIRM_WITHOUT_TRY, xid,
                                            Incident.CONFIRM_WITHOUT_TRY.partOf(branchId), invocation.origin(),
                                            Payload.EMPTY).thenApply(recorded -> reply)
                                    : CompletableFuture.completedFuture(reply);
                });
    }

    /** Spring can discard the exception, so the launcher may commit without that write. */
    private CompletableFuture<?> flagMissingWrite(Coordinator coordinator, Invocation invocation, String xid) {
        if (options.accepts(Risk.LOST_REGISTRATIONS)) {
            return CompletableFuture.completedFuture(xid);
        }
        return coordinator.find(xid).thenCompose(view -> view != null && view.transaction().hasResources()
                && (view.transaction().state().isUndecided() || Statuses.isCommitted(view.transaction()))
                        ? incidents.record(Incident.REFUSED_BRANCH, xid, "refused", invocation.origin(), Payload.EMPTY)
                                .thenApply(recorded -> xid)
                        : CompletableFuture.completedFuture(xid));
    }
}
