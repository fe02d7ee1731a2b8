package io.holdfast.spring;

import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a session that had changed entities after a global transaction and is closed without a flush. Belongs to its session. */
final class UnsavedChanges implements SessionEventListener {

    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger(UnsavedChanges.class);

    private boolean isSaved;

    private UnsavedChanges() {
    }

    static void watch(SharedSessionContractImplementor session) {
        session.getEventListenerManager().addListener(new UnsavedChanges());
    }

    @Override
    public void flushEnd(int entities, int collections) {
        isSaved = true;
    }

    @Override
    public void end() {
        if (!isSaved) {
            LOG.error(
                    "This request has changed entities and ends without saving them. A global transaction is no database"
                            + " transaction: change them in a branch");
        }
    }
}
