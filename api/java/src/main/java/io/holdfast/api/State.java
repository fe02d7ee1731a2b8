package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/** The state of a global transaction. {@code docs/reference/states.md} shows every transition between them. */
public enum State {
    /** TCC: branches are being registered and tried; nothing is decided. */
    TRYING,
    /** TCC: decided; at least one Confirm is pending. */
    CONFIRMING,
    /** TCC: decided; at least one Cancel is pending. */
    CANCELLING,
    /** Saga: actions are running. */
    RUNNING,
    /** Saga: decided; at least one compensation is pending. */
    COMPENSATING,
    /** Finished: everything took effect. */
    CONFIRMED,
    /** Finished: all branches were cancelled or compensated. */
    CANCELLED,
    /** Finished: an operator settled the transaction manually, and the coordinator makes no further calls. */
    SETTLED_BY_HAND;

    /** Returns whether this is a terminal state. */
    public boolean isFinished() {
        return this == CONFIRMED || this == CANCELLED || this == SETTLED_BY_HAND;
    }

    /** Returns whether the transaction has no decision yet. */
    public boolean isUndecided() {
        return this == TRYING || this == RUNNING;
    }

    /** Returns the decision, or null if the transaction is undecided or was settled manually. */
    public @Nullable Decision decision() {
        return switch (this) {
            case CONFIRMING, CONFIRMED -> Decision.CONFIRM;
            case CANCELLING, COMPENSATING, CANCELLED -> Decision.CANCEL;
            case TRYING, RUNNING, SETTLED_BY_HAND -> null;
        };
    }

    /** Returns the operation that the coordinator calls in this state, or null if it calls none. */
    public @Nullable Operation operation() {
        return switch (this) {
            case CONFIRMING -> Operation.CONFIRM;
            case CANCELLING -> Operation.CANCEL;
            case RUNNING -> Operation.ACTION;
            case COMPENSATING -> Operation.COMPENSATE;
            case TRYING, CONFIRMED, CANCELLED, SETTLED_BY_HAND -> null;
        };
    }
}
