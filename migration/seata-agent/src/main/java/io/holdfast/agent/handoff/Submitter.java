package io.holdfast.agent.handoff;

/** The kind of work that hands tasks to other threads. */
public enum Submitter {
    /** In AT or XA mode. */
    TRANSACTION,
    FENCED_TRY,
    FENCED_PHASE_TWO
}
