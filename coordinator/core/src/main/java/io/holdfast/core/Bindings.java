package io.holdfast.core;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Branch.Progress;

/**
 * Applies {@link Command.Bind}. An address can change only while the transaction is undecided, so Confirm, Cancel and compensation see
 * every binding that was acknowledged.
 */
final class Bindings {

    private final TransactionTable ledger;
    private final SharedTexts texts = new SharedTexts();

    Bindings(TransactionTable ledger) {
        this.ledger = ledger;
    }

    Reply bind(Command.Bind bind, int activeVersion) {
        if (activeVersion < bind.neededVersion()) {
            return Command.Bind.unsupported();
        }
        Live live = ledger.live(bind.gid());
        if (live == null) {
            return Reply.notFound(bind.gid());
        }
        Transaction transaction = live.now;
        if (!transaction.state().isUndecided()) {
            return tooLate(transaction);
        }
        Branch branch = transaction.branch(bind.branchId());
        BranchAddress address = BranchAddress.tryParse(bind.address());
        if (branch == null || address == null || branch.address(address.name()) == null) {
            return Reply.refused(ErrorCode.INVALID, Text.clip("branch " + bind.branchId()
                    + " is not registered with an address that " + bind.address() + " can complete"), transaction);
        }
        Branch bound = branch.withUrls(completed(branch.forwardUrl(), address),
                completed(branch.backwardUrl(), address));
        if (bound.equals(branch)) {
            return new Reply.Done(transaction, false);
        }
        if (branch.forward() == Progress.DONE) {
            // A late duplicate of the action must not redirect the compensation.
            return Reply.refused(ErrorCode.WRONG_STATE,
                    "the action of branch " + bind.branchId() + " has already completed", transaction);
        }
        Draft draft = ledger.draft(live);
        draft.replaceBranch(transaction.branches().indexOf(branch), bound);
        ledger.commit(live, draft);
        ledger.changes.rebound(live);
        return new Reply.Done(live.now, true);
    }

    static Reply tooLate(Transaction transaction) {
        return Reply.refused(ErrorCode.WRONG_STATE,
                "a branch can be bound only while its transaction is undecided; the state is " + transaction.state(),
                transaction);
    }

    private String completed(String url, BranchAddress by) {
        BranchAddress recorded = BranchAddress.tryParse(url);
        return recorded == null ? url : texts.shared(recorded.completedBy(by).toString());
    }
}
