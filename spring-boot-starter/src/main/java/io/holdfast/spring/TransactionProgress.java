package io.holdfast.spring;

import java.util.Comparator;
import java.util.Set;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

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

    private static final Set<String> SCOPES = Set.of(TransactionAspectSupport.class.getName(),
            TransactionTemplate.class.getName());

    /** Whether the innermost callback has called a {@code @Transactional} method or a TransactionTemplate that is still running. */
    static boolean isInScopeOfCallback() {
        return StackWalker.getInstance().walk(frames -> frames.takeWhile(frame -> of(frame) != COMPLETED)
                .anyMatch(frame -> SCOPES.contains(frame.getClassName())));
    }

    private static TransactionProgress of(StackWalker.StackFrame frame) {
        if (frame.getClassName().equals(MANAGER)) {
            return frame.getMethodName().startsWith("triggerAfter") ? COMPLETED : COMPLETING;
        }
        // Hibernate calls its post-commit listeners before the manager's commit returns.
        return frame.getClassName().startsWith("org.hibernate.")
                && frame.getMethodName().equals("afterTransactionCompletion") ? COMPLETED : RUNNING;
    }

    static TransactionProgress ofCurrentThread() {
        return StackWalker.getInstance().walk(frames -> frames.map(TransactionProgress::of)
                .max(Comparator.naturalOrder()).orElse(RUNNING));
    }
}
