package io.holdfast.seata.translation;

import io.holdfast.api.ErrorCode;
import io.holdfast.core.Branch;
import io.holdfast.core.Command;
import io.holdfast.core.Command.PhaseOne;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.seata.codec.ExceptionCode;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.codec.Request;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Translates what resource managers report about phase 1. Thread-safe: no state. */
final class BranchReports {

    private BranchReports() {
    }

    static CompletableFuture<byte[]> report(Coordinator coordinator, Request.BranchReport report) {
        return switch (report.status()) {
            case PHASE_ONE_READ_ONLY -> submit(coordinator, report, PhaseOne.UNCHANGED, XaVote.READ_ONLY.payload());
            // A report does not name the type of its branch.
            case PHASE_ONE_FAILED -> coordinator.peek(report.xid())
                    .thenCompose(transaction -> isXa(transaction, report)
                            ? submit(coordinator, report, PhaseOne.UNCHANGED, XaVote.ROLLED_BACK.payload())
                            : submit(coordinator, report, PhaseOne.FAILED, BranchRequests.payload(report.data())));
            case PHASE_ONE_TIMEOUT, PHASE_ONE_PREPARE_FAILED ->
                submit(coordinator, report, PhaseOne.FAILED, BranchRequests.payload(report.data()));
            default -> submit(coordinator, report, PhaseOne.UNCHANGED, BranchRequests.payload(report.data()));
        };
    }

    private static boolean isXa(@Nullable Transaction transaction, Request.BranchReport report) {
        Branch branch = transaction == null ? null : transaction.branch(Long.toString(report.branchId()));
        return branch != null && branch.resource() != null && branch.resource().type() == ResourceType.XA;
    }

    private static CompletableFuture<byte[]> submit(Coordinator coordinator, Request.BranchReport report,
            PhaseOne outcome, Payload data) {
        return Failures
                .submit(coordinator, new Command.Report(report.xid(), Long.toString(report.branchId()), outcome, data))
                .thenApply(reply -> reply instanceof Reply.Refused refused
                        ? response(report, refused)
                        : Messages.branchReported());
    }

    private static byte[] response(Request.BranchReport report, Reply.Refused refused) {
        if (refused.code() == ErrorCode.NOT_FOUND || refused.code() == ErrorCode.MODE_CONFLICT) {
            return BranchRequests.unknownTransaction(report.type());
        }
        Transaction transaction = GlobalRequests.ownTransaction(refused);
        // States are not stored as branches. Only a context that phase 2 has missed concerns the client.
        if (transaction != null && (transaction.branch(Long.toString(report.branchId())) == null
                || report.data().length == 0 && refused.code() == ErrorCode.WRONG_STATE)) {
            return Messages.branchReported();
        }
        return Messages.failure(report.type(), ExceptionCode.REPORT_FAILED, refused.message());
    }
}
