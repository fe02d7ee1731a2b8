package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/** The state of a global transaction. {@code docs/reference/states.md} shows every transition between them. */
public enum State {
    /** TCC: branches are being registered and tried; nothing is decided. */
    TRYING,
    /** TCC: decided; Confirm is owed to at least one branch. */
    CONFIRMING,
    /** TCC: decided; Cancel is owed to at least one branch. */
    CANCELLING,
    /** Saga: actions are running. */
    RUNNING,
    /** Saga: decided; at least one compensation is owed. */
    COMPENSATING,
    /** Finished: everything took effect. */
    CONFIRMED,
    /** Finished: everything was taken back. */
    CANCELLED,
    /** Finished: an operator, with a reason, told the coordinator to stop calling. */
    SETTLED_BY_HAND;

    /** Whether no call is owed and nothing can change. */
    public boolean isFinished() {
        return this == CONFIRMED || this == CANCELLED || this == SETTLED_BY_HAND;
    }

    /** Whether the outcome may still go either way. */
    public boolean isUndecided() {
        return this == TRYING || this == RUNNING;
    }

    /** The decision; null while there is none, and if an operator has ended the transaction, which does not tell. */
    public @Nullable Decision decision() {
        return switch (this) {
            case CONFIRMING, CONFIRMED -> Decision.CONFIRM;
            case CANCELLING, COMPENSATING, CANCELLED -> Decision.CANCEL;
            case TRYING, RUNNING, SETTLED_BY_HAND -> null;
        };
    }

    /** The operation that is owed to branches in this state; null for none. */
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
