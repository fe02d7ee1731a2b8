package io.holdfast.engine.dispatch;

import io.holdfast.api.Mode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Transaction;

/** Calls of one transaction of which at most one is in flight. */
sealed interface Lane {

    /** The calls of one branch: a compensation must not overtake its action. */
    record OfBranch(String gid, int branchIndex) implements Lane {}

    /** The Confirms or Cancels of one participant. Its Trys usually ran in sequence and may have written the same rows. */
    record OfParticipant(String gid, String name) implements Lane {}

    /**
     * The Confirms or Cancels on one database, after a caller's commit has decided. Existing code ran them in one transaction, where
     * rewriting a whole row needs no lock.
     */
    record OfDatabase(String gid, String fence) implements Lane {}

    /** The same for every call of a branch, also after its address has been completed. A prepared TCC has finished its Trys. */
    static Lane of(Transaction transaction, int branchIndex, String url) {
        BranchAddress address = transaction.mode() == Mode.TCC ? BranchAddress.tryParse(url) : null;
        if (address != null && address.isFenced() && transaction.terms().kindTerms() instanceof KindTerms.PreparedTcc) {
            return new OfDatabase(transaction.gid(), address.fence());
        }
        return address == null
                ? new OfBranch(transaction.gid(), branchIndex)
                : new OfParticipant(transaction.gid(), address.name());
    }
}
