package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.settings.Library;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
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

    /**
     * A method that has joined an ended transaction commits with its listener. Spring reports a rollback for it after any earlier failure,
     * although its writes remain.
     */
    public static Executor ofThread() {
        Executor withListener = Library.JDBC.isPresent() ? ListenerCommits.afterJoinedWork() : null;
        return withListener != null
                ? withListener
                : code -> TransactionSynchronizationManager.registerSynchronization(new AtCommit(code));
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
