package io.holdfast.core;

import io.holdfast.api.Operation;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.Outcome.Obligation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The calls that a transaction owes to its participants. They are not stored: they follow from the state. */
final class Owed {

    private Owed() {
    }

    /** Whether a call is owed in this state. */
    static boolean isOwed(Transaction transaction, int branchIndex, Operation operation) {
        return !transaction.state().isFinished()
                && transaction.branches().get(branchIndex).progress(operation) == Progress.OWED
                && transaction.state().operation() == operation;
    }

    static boolean isCalled(@Nullable Transaction transaction, int branchIndex, Operation operation) {
        return transaction != null && !transaction.isPaused() && branchIndex < transaction.branches().size()
                && isOwed(transaction, branchIndex, operation)
                && !(operation == Operation.ACTION && transaction.workflow().isSuspended(branchIndex));
    }

    /** Whether the callback to the owner is pending. A workflow without an address cannot be resumed. */
    static boolean isCalledBack(@Nullable Transaction transaction) {
        return transaction != null && transaction.isPrepared() && !transaction.isPaused()
                && !(transaction.terms().kindTerms() instanceof KindTerms.Workflow workflow
                        && workflow.callback().url().isEmpty());
    }

    /** Adds the calls that {@code in} owes and {@code notIn} does not. */
    static void addNew(@Nullable Transaction notIn, Transaction in, List<Obligation> to) {
        if (isCalledBack(in) && !isCalledBack(notIn)) {
            to.add(Obligation.callback(in));
        }
        Operation operation = in.state().operation();
        for (int i = 0; operation != null && i < in.branches().size(); i++) {
            if (isCalled(in, i, operation) && !isCalled(notIn, i, operation)) {
                to.add(new Obligation(in, i, operation));
            }
        }
    }
}
