package io.holdfast.client.internal.participant;

/** Whether code runs as the listener of a transaction that has ended. The names are part of stored gids. */
public enum ListenerPhase {

    NONE,

    /** The transaction may have committed. */
    AFTER_COMPLETION,

    /** A retry that succeeds does not run this listener again. */
    AFTER_ROLLBACK
}
