package io.holdfast.router.engine;

/** What an engine says about a transaction. */
public enum Status {
    /** The engine does not know the gid. */
    UNKNOWN,
    /** Nothing is decided. */
    UNDECIDED,
    /** Decided to commit, with calls that are still owed. */
    COMMITTING,
    /** Committed, and nothing is owed. */
    COMMITTED,
    /** Decided to roll back, with calls that are still owed. */
    ROLLING_BACK,
    /** Rolled back, and nothing is owed. */
    ROLLED_BACK,
    /** Stopped half way: some calls were made and others never will be. */
    BROKEN;

    /** Whether it will take effect. */
    public boolean isCommit() {
        return this == COMMITTING || this == COMMITTED;
    }

    /** Whether nothing of it will stay. */
    public boolean isRollback() {
        return this == ROLLING_BACK || this == ROLLED_BACK;
    }
}
