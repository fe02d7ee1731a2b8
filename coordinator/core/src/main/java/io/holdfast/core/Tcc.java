package io.holdfast.core;

import io.holdfast.api.Operation;
import io.holdfast.core.Branch.Progress;

/**
 * TCC: after the decision, every registered branch is owed its Confirm or Cancel at the same time. A participant that
 * is down does not delay the other branches. If the transaction has an order, the calls wait for each other.
 */
final class Tcc implements Protocol {

    static final Tcc PROTOCOL = new Tcc();

    private Tcc() {
    }

    @Override
    public void advance(Draft draft) {
        if (draft.terms.kindTerms() instanceof KindTerms.OfResources) {
            ResourceProtocol.advance(draft);
            return;
        }
        switch (draft.state()) {
            case CONFIRMING -> advance(draft, Operation.CONFIRM, Event.FORWARD_DONE);
            case CANCELLING -> advance(draft, Operation.CANCEL, Event.BACKWARD_DONE);
            case TRYING, CONFIRMED, CANCELLED, SETTLED_BY_HAND -> {
            }
            case RUNNING, COMPENSATING -> throw new IllegalStateException("not a state of TCC: " + draft.state());
        }
    }

    private static void advance(Draft draft, Operation operation, Event whenAllDone) {
        boolean isOrdered = draft.terms.order().concurrent();
        boolean again = true;
        boolean allDone = true;
        // A Confirm with nothing to call is done at once and may free the next one, hence the loop.
        while (again) {
            again = false;
            allDone = true;
            for (int i = 0; i < draft.branchCount(); i++) {
                Progress progress = draft.branch(i).progress(operation);
                if (progress == Progress.IDLE && (!isOrdered || mayCall(draft, i, operation))) {
                    boolean isDone = !draft.owe(i, operation);
                    again |= isOrdered && isDone;
                    allDone &= isDone;
                } else {
                    allDone &= progress == Progress.DONE;
                }
            }
        }
        if (allDone) {
            draft.apply(whenAllDone, "");
        }
    }

    private static boolean mayCall(Draft draft, int index, Operation operation) {
        for (int earlier : draft.terms.order().predecessorsOf(index, draft.branchCount())) {
            if (draft.branch(earlier).progress(operation) != Progress.DONE) {
                return false;
            }
        }
        return true;
    }
}
