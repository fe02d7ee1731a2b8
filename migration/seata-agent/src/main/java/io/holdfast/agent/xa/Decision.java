package io.holdfast.agent.xa;

/** The outcome of a global transaction. */
enum Decision {

    COMMIT(BranchStatus.COMMITTED, BranchStatus.RETRY_COMMIT),
    ROLLBACK(BranchStatus.ROLLED_BACK, BranchStatus.RETRY_ROLLBACK);

    final BranchStatus done;
    final BranchStatus retry;

    Decision(BranchStatus done, BranchStatus retry) {
        this.done = done;
        this.retry = retry;
    }
}
