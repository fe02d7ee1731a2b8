package io.holdfast.engine.operations;

import io.holdfast.api.Decision;
import io.holdfast.api.State;
import io.holdfast.core.Transaction;
import org.jspecify.annotations.Nullable;

/** The decision of a transaction. */
public final class Decisions {

    private Decisions() {
    }

    /** Null while there is no decision, or if an operator settled the transaction before one. */
    public static @Nullable Decision of(Transaction transaction) {
        if (transaction.hasSucceeded()) {
            return Decision.CONFIRM;
        }
        State state = transaction.state();
        return state == State.SETTLED_BY_HAND ? beforeItWasSettled(transaction) : state.decision();
    }

    /** The audit entry of the settlement names the state before it. */
    private static @Nullable Decision beforeItWasSettled(Transaction transaction) {
        return transaction.audit().isEmpty() ? null : transaction.audit().getLast().stateBefore().decision();
    }
}
