package io.holdfast.spring;

import java.util.Comparator;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;

/**
 * How far Spring is in completing a transaction on this thread. Spring has no API for it, and silently skips callbacks that are registered
 * too late. Application code runs below a transaction manager only in its callbacks, so the call stack tells, for managers that are beans
 * and for those that are not.
 */
enum TransactionProgress {
    /** No commit or rollback has started. */
    RUNNING,
    /** In a callback before the commit, or in the flush of the commit. */
    COMPLETING,
    /** In a callback after a commit or rollback. That callback may have opened a new transaction. */
    COMPLETED;

    private static final String MANAGER = AbstractPlatformTransactionManager.class.getName();

    static TransactionProgress ofCurrentThread() {
        return StackWalker.getInstance().walk(frames -> frames.filter(frame -> frame.getClassName().equals(MANAGER))
                .map(frame -> frame.getMethodName().startsWith("triggerAfter") ? COMPLETED : COMPLETING)
                .max(Comparator.naturalOrder()).orElse(RUNNING));
    }
}
