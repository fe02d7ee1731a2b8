package io.holdfast.spring.internal.transaction;

import java.util.ArrayList;
import java.util.List;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs code once, when the open transaction of this thread has committed the work that precedes it. For that thread. */
public final class AtCommit implements TransactionSynchronization {

    private final Runnable code;
    private final List<Object> laterSavepoints = new ArrayList<>(0);
    private boolean isDue = true;

    private AtCommit(Runnable code) {
        this.code = code;
    }

    public static void run(Runnable code) {
        TransactionSynchronizationManager.registerSynchronization(new AtCommit(code));
    }

    @Override
    public void savepoint(Object savepoint) {
        laterSavepoints.add(savepoint);
    }

    @Override
    public void savepointRollback(Object savepoint) {
        isDue &= laterSavepoints.contains(savepoint);
    }

    @Override
    public void afterCommit() {
        if (isDue) {
            isDue = false;
            code.run();
        }
    }

    /** Spring skips {@link #afterCommit} after an earlier callback has thrown, and for a callback that another one has registered. */
    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_COMMITTED) {
            afterCommit();
        }
    }
}
