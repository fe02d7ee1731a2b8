package io.holdfast.core;

/** What the callback asks of a state machine that has not ended. */
public enum RecoveryDirection {
    /** The owner has reported nothing in time. It chooses the direction by its own strategy. */
    AFTER_TIMEOUT,
    /** Continue the actions. */
    FORWARD,
    /** Compensate. */
    BACKWARD
}
