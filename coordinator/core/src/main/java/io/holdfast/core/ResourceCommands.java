package io.holdfast.core;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The commands of transactions whose branches are resources. {@link KindCheck} has accepted them. */
final class ResourceCommands {

    /** About 300,000 rows. A snapshot writes a transaction as one record. */
    static final long MAX_LOCK_BYTES = 64 << 20;

    private final TransactionTable ledger;
    private final LockQueue queue;

    ResourceCommands(TransactionTable ledger, LockQueue queue) {
        this.ledger = ledger;
        this.queue = queue;
    }

    Reply apply(Command.OfResources command) {
        Live live = ledger.live(command.gid());
        if (live == null) {
            return Reply.notFound(command.gid());
        }
        if (live.now.state().isFinished()) {
            return afterEnd(command, live.now);
        }
        return switch (command) {
            case Command.Enlist enlist -> enlist(live, enlist);
            case Command.Report report -> report(live, report);
            case Command.Conclude conclude -> conclude(live, conclude);
            case Command.Recover recover -> recover(live, recover);
        };
    }

    static Reply afterEnd(Command.OfResources command, Transaction finished) {
        return switch (command) {
            case Command.Enlist enlist -> CallerCommands.tooLateToRegister(finished);
            case Command.Report report -> afterCompletion(report, finished);
            case Command.Conclude conclude -> CallerCommands.decidedBefore(finished, conclude.decision());
            case Command.Recover recover -> new Reply.Done(finished, false);
        };
    }

    private Reply enlist(Live live, Command.Enlist enlist) {
        Transaction transaction = live.now;
        if (transaction.state() != State.TRYING) {
            return CallerCommands.tooLateToRegister(transaction);
        }
        Resource resource = enlist.resource();
        Resource known = resourceOf(transaction, enlist.branch().branchId());
        if (known != null) {
            return known.client().equals(resource.client()) && known.id().equals(resource.id())
                    ? new Reply.Done(transaction, false)
                    : Reply.refused(ErrorCode.BRANCH_CONFLICT,
                            "branch " + enlist.branch().branchId() + " belongs to another resource", transaction);
        }
        if (transaction.isPrepared() && resource.type() != ResourceType.AT) {
            return Reply.refused(ErrorCode.INVALID,
                    "a state machine cannot have " + resource.type() + " branches, because it compensates them itself",
                    transaction);
        }
        if (!resource.locks().rows().isEmpty() && (resource.type() != ResourceType.AT
                || enlist.branch().payload().sizeBytes() > LockRequest.MAX_PAYLOAD_BYTES
                || enlist.branch().backwardUrl().isEmpty())) {
            return Reply.refused(ErrorCode.INVALID,
                    "row locks require an AT branch with a rollback address and a payload of at most "
                            + LockRequest.MAX_PAYLOAD_BYTES + " bytes",
                    transaction);
        }
        Reply overLimit = limitRefusal(transaction, resource);
        return overLimit == null ? queue.admit(live, enlist) : overLimit;
    }

    /** Of a branch that is registered or waits for its locks. */
    private static @Nullable Resource resourceOf(Transaction transaction, String branchId) {
        Branch branch = transaction.branch(branchId);
        if (branch != null) {
            return branch.resource();
        }
        LockRequest request = transaction.lockRequest(branchId);
        return request == null ? null : request.resource();
    }

    private @Nullable Reply limitRefusal(Transaction transaction, Resource added) {
        if (transaction.branches().size() + transaction.lockRequests().size() >= ledger.limits().maxBranches()) {
            return Reply.refused(ErrorCode.TOO_LARGE,
                    "a transaction has at most " + ledger.limits().maxBranches() + " branches", transaction);
        }
        long lockBytes = added.locks().estimatedBytes();
        for (Branch branch : transaction.branches()) {
            lockBytes += branch.locks().estimatedBytes();
        }
        for (LockRequest request : transaction.lockRequests()) {
            lockBytes += request.resource().locks().estimatedBytes();
        }
        if (lockBytes > MAX_LOCK_BYTES) {
            return Reply.refused(ErrorCode.TOO_LARGE,
                    "the row locks of a transaction are limited to 64 MiB, about 300,000 rows", transaction);
        }
        return ledger.isFullForBranches() ? overloaded(transaction) : null;
    }

    private Reply overloaded(Transaction transaction) {
        return Reply.refused(ErrorCode.OVERLOADED,
                "unfinished transactions take " + ledger.liveBytes() + " bytes: roll back, and retry later",
                transaction);
    }

    private Reply report(Live live, Command.Report report) {
        Transaction transaction = live.now;
        Branch branch = transaction.branch(report.branchId());
        if (branch == null) {
            return Reply.refused(ErrorCode.INVALID, "branch " + report.branchId() + " is not registered", transaction);
        }
        Operation operation = transaction.state().operation();
        if (operation != null && branch.progress(operation) == Branch.Progress.DONE) {
            return afterCompletion(report, transaction);
        }
        int index = transaction.branches().indexOf(branch);
        Resource resource = Objects.requireNonNull(branch.resource());
        Branch changed = switch (report.outcome()) {
            case UNCHANGED -> branch;
            case FAILED -> branch.withResource(resource.failed());
            // A call that is already pending needs its address.
            case READ_ONLY -> operation == null && resource.type() != ResourceType.AT
                    ? branch.withUrls("", "")
                    : branch;
        };
        Payload data = report.payload();
        if (data.sizeBytes() > 0 && resource.type() != ResourceType.AT) {
            if (data.sizeBytes() > branch.payloadBytes() && ledger.isFullForBranches()) {
                return overloaded(transaction);
            }
            changed = changed.withPayload(data);
            ledger.changes.keep(new Outcome.StoredPayload(report.gid(), index, Outcome.PayloadKind.PAYLOAD, data));
        } else if (changed.equals(branch)) {
            return new Reply.Done(transaction, false);
        }
        Draft draft = ledger.draft(live);
        draft.replaceBranch(index, changed);
        ledger.commit(live, draft);
        if (operation != null) {
            ledger.changes.rebound(live);
        }
        return new Reply.Done(live.now, true);
    }

    /** Phase 2 has run without the new data, which its sender has to learn. */
    private static Reply afterCompletion(Command.Report report, Transaction transaction) {
        Branch branch = transaction.branch(report.branchId());
        return report.payload().sizeBytes() == 0 || branch != null && branch.hasPayload(report.payload())
                ? new Reply.Done(transaction, false)
                : Reply.refused(ErrorCode.WRONG_STATE, "branch " + report.branchId() + " has already completed",
                        transaction);
    }

    private Reply conclude(Live live, Command.Conclude conclude) {
        if (!live.now.state().isUndecided()) {
            return CallerCommands.decidedBefore(live.now, conclude.decision());
        }
        Draft draft = ledger.draft(live);
        Branch lost = lostBranch(live.now);
        if (conclude.decision() == Decision.CANCEL) {
            CallerCommands.cancel(draft, "");
        } else if (lost != null) {
            CallerCommands.cancel(draft,
                    lost.isRefused()
                            ? "branch " + lost.branchId() + " was refused"
                            : "XA branch " + lost.branchId() + " has failed");
        } else {
            draft.apply(Event.CONFIRM_DECIDED, "");
        }
        ledger.commit(live, draft);
        return new Reply.Done(live.now, true);
    }

    private static @Nullable Branch lostBranch(Transaction transaction) {
        for (Branch branch : transaction.branches()) {
            if (branch.preventsCommit()) {
                return branch;
            }
        }
        return null;
    }

    private Reply recover(Live live, Command.Recover recover) {
        KindTerms.StateMachine machine = (KindTerms.StateMachine) live.now.terms().kindTerms();
        if (!live.now.isPrepared() || machine.direction() == recover.direction()) {
            return new Reply.Done(live.now, false);
        }
        Draft draft = ledger.draft(live);
        Callback callback = machine.callback();
        draft.terms = draft.terms.with(new KindTerms.StateMachine(
                new Callback(callback.url(), draft.terms.policy().retryBaseMillis(), callback.owner()),
                recover.direction(), machine.timeoutMillis()));
        draft.progress();
        ledger.commit(live, draft);
        ledger.changes.rebound(live);
        return new Reply.Done(live.now, true);
    }
}
