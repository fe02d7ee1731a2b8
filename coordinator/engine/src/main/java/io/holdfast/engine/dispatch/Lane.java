package io.holdfast.engine.dispatch;

import io.holdfast.api.Mode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Transaction;

/** Calls of one transaction of which at most one is in flight. */
sealed interface Lane {

    /** The calls of one branch: a compensation must not overtake its action. */
    record OfBranch(String gid, int branchIndex) implements Lane {}

    /** The Confirms or Cancels of one participant. Its Trys usually ran in sequence and may have written the same rows. */
    record OfParticipant(String gid, String name) implements Lane {}

    /** The same for every call of a branch, also after its address has been completed. */
    static Lane of(Transaction transaction, int branchIndex, String url) {
        BranchAddress address = transaction.mode() == Mode.TCC ? BranchAddress.tryParse(url) : null;
        return address == null
                ? new OfBranch(transaction.gid(), branchIndex)
                : new OfParticipant(transaction.gid(), address.name());
    }
}
