package io.holdfast.core;

import io.holdfast.api.State;
import java.util.ArrayList;
import java.util.List;

/**
 * A dtm client can run an undecided TCC again, and its submit does not name the branches. A run that repeats one earlier
 * branch must therefore repeat all of them, because their Trys may have failed. Otherwise its confirm becomes a cancel.
 */
final class Reruns {

    private Reruns() {
    }

    static boolean areTracked(Transaction transaction, int activeVersion) {
        return activeVersion >= KindTerms.SINCE_VERSION && transaction.state() == State.TRYING
                && transaction.terms().kindTerms().equals(KindTerms.TCC)
                && transaction.terms().attributes().wire().startsWith(Attributes.DTM_PREFIX);
    }

    /** A repeated begin alone demands nothing: it can be a late duplicate, or come from another service that adds its own branches. */
    static void begin(TransactionTable ledger, Live live) {
        if (live.now.branches().stream().anyMatch(branch -> branch.tryResultBytes() == Branch.NO_RESULT)) {
            Draft draft = ledger.draft(live);
            replaceAll(draft, Branch.NO_RESULT, Branch.OF_EARLIER_RUN);
            ledger.commit(live, draft);
        }
    }

    /** Returns the branches of an earlier run that a registration repeats. */
    static List<Command.Tried> repeatedBy(Command.Register register, Transaction transaction) {
        List<Command.Tried> repeated = new ArrayList<>();
        for (BranchSpec spec : register.branches()) {
            Branch known = transaction.branch(spec.branchId());
            if (known != null && !register.joined()
                    && (known.tryResultBytes() == Branch.OF_EARLIER_RUN
                            || known.tryResultBytes() == Branch.TRY_AWAITED)) {
                repeated.add(new Command.Tried(spec.branchId(), null));
            }
        }
        return repeated;
    }

    static void awaitEarlierBranches(Draft draft) {
        replaceAll(draft, Branch.OF_EARLIER_RUN, Branch.TRY_AWAITED);
    }

    private static void replaceAll(Draft draft, int from, int to) {
        for (int i = 0; i < draft.branchCount(); i++) {
            if (draft.branch(i).tryResultBytes() == from) {
                draft.replaceBranch(i, draft.branch(i).withTryResultBytes(to));
            }
        }
    }
}
