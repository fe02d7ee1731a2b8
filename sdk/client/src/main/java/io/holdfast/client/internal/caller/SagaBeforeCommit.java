package io.holdfast.client.internal.caller;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a Saga as the last step of a database transaction that cannot hold a marker, so that a rollback starts nothing. For its thread. */
final class SagaBeforeCommit implements LocalTransaction.Member {
    private static final Logger LOG = LoggerFactory.getLogger(SagaBeforeCommit.class);

    private final String gid;
    private final Runnable start;
    private boolean mayHaveStarted;

    SagaBeforeCommit(String gid, Runnable start) {
        this.gid = gid;
        this.start = start;
    }

    @Override
    public void prepare() {
        mayHaveStarted = true;
        start.run();
    }

    @Override
    public void ended(LocalTransaction.Ending ending) {
        if (mayHaveStarted && ending != LocalTransaction.Ending.COMMITTED) {
            LOG.error("Saga {} may have started, although the commit of its listener has failed. Query its status",
                    gid);
        }
    }
}
