package io.holdfast.spring.internal.jpa;

import jakarta.persistence.OptimisticLockException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches a session that had changed entities after a global transaction: they must be saved, and must not overwrite a branch's writes. Belongs to its session. */
final class UnsavedChanges implements SessionEventListener {

    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger(UnsavedChanges.class);

    private final transient List<Runnable> checks = new ArrayList<>();
    private boolean isSaved;

    static UnsavedChanges watch(SharedSessionContractImplementor session) {
        UnsavedChanges changes = new UnsavedChanges();
        session.getEventListenerManager().addListener(changes);
        return changes;
    }

    void refuseFlushIf(String entityName, BooleanSupplier wouldOverwrite) {
        checks.add(() -> {
            if (wouldOverwrite.getAsBoolean()) {
                throw new OptimisticLockException("this request would overwrite what a branch has written to "
                        + entityName + ". Load and change the entity after the global transaction");
            }
        });
    }

    @Override
    public void flushStart() {
        checks.forEach(Runnable::run);
    }

    @Override
    public void partialFlushStart() {
        flushStart();
    }

    @Override
    public void flushEnd(int entities, int collections) {
        isSaved = true;
    }

    @Override
    public void end() {
        if (!isSaved) {
            LOG.error(
                    "This request has changed entities and ends without saving them. A global transaction is not a"
                            + " database transaction: change them in a branch");
        }
    }
}
