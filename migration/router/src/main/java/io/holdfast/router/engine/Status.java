package io.holdfast.router.engine;

/** The engine-independent status of a transaction. */
public enum Status {
    /** The engine has no record of the gid. */
    UNKNOWN,
    /** In progress, without a decision. */
    UNDECIDED,
    /** Decided to commit; participant calls are pending. */
    COMMITTING,
    /** Committed; all participant calls have completed. */
    COMMITTED,
    /** Decided to roll back; participant calls are pending. */
    ROLLING_BACK,
    /** Rolled back; all participant calls have completed. */
    ROLLED_BACK,
    /** Terminated with participant calls that will never be made. Needs manual review. */
    BROKEN;

    /** Returns whether the decision is to commit. */
    public boolean isCommit() {
        return this == COMMITTING || this == COMMITTED;
    }

    /** Returns whether the decision is to roll back. */
    public boolean isRollback() {
        return this == ROLLING_BACK || this == ROLLED_BACK;
    }
}
