package io.holdfast.spring.internal.listener;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * How far Spring is in completing a transaction on this thread. Spring has no API for it, and silently skips callbacks that are registered
 * too late. Application code runs below a transaction manager only in its callbacks, so the call stack tells, for managers that are beans
 * and for those that are not.
 */
public enum TransactionProgress {
    /** No commit or rollback has started. */
    RUNNING,
    /** In a callback before the commit, or in the flush of the commit. */
    COMPLETING,
    /** In a callback after a commit or rollback. That callback may have opened a new transaction. */
    COMPLETED;

    private static final String MANAGER = AbstractPlatformTransactionManager.class.getName();

    private static final Set<String> ROLLBACKS = Set.of("processRollback", "doRollbackOnCommitException");
    private static final Set<String> SCOPES = Set.of(TransactionAspectSupport.class.getName(),
            TransactionTemplate.class.getName());

    /** Whether the innermost callback has called a {@code @Transactional} method or a TransactionTemplate that is still running. */
    public static boolean isInScopeOfCallback() {
        return StackWalker.getInstance().walk(frames -> frames.takeWhile(frame -> of(frame) != COMPLETED)
                .anyMatch(frame -> SCOPES.contains(frame.getClassName())));
    }

    /** Whether a callback runs after the completion of its transaction, and has neither begun nor joined one since. */
    public static boolean isBetweenTransactions() {
        List<StackWalker.StackFrame> stack = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(Stream::toList);
        List<StackWalker.StackFrame> callback = stack.stream().takeWhile(frame -> of(frame) == RUNNING).toList();
        if (callback.size() == stack.size() || of(stack.get(callback.size())) != COMPLETED
                || callback.stream().anyMatch(frame -> SCOPES.contains(frame.getClassName()))) {
            return false;
        }
        // A transaction that the callback has begun with the manager itself has other synchronizations.
        return !TransactionSynchronizationManager.isSynchronizationActive()
                || TransactionSynchronizationManager.getSynchronizations().stream().anyMatch(one -> callback.stream()
                        .anyMatch(frame -> frame.getMethodName().equals("afterCommit")
                                && frame.getDeclaringClass().isInstance(one)));
    }

    /** Spring only logs the exceptions of these callbacks, and then commits. */
    public static boolean isInBeforeCompletion() {
        return StackWalker.getInstance().walk(frames -> frames.anyMatch(
                frame -> frame.getClassName().equals(MANAGER)
                        && frame.getMethodName().equals("triggerBeforeCompletion")));
    }

    /** In a callback after the completion: whether Spring's interceptor has completed the transaction, and returns next. */
    public static boolean isCompletedByInterceptor() {
        return StackWalker.getInstance().walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                .dropWhile(name -> !name.equals(MANAGER)).dropWhile(MANAGER::equals).findFirst()
                .filter(TransactionAspectSupport.class.getName()::equals).isPresent());
    }

    public static boolean isRollingBack() {
        return StackWalker.getInstance().walk(frames -> frames
                .anyMatch(frame -> frame.getClassName().equals(MANAGER) && ROLLBACKS.contains(frame.getMethodName())));
    }

    private static TransactionProgress of(StackWalker.StackFrame frame) {
        if (frame.getClassName().equals(MANAGER)) {
            String method = frame.getMethodName();
            return method.startsWith("triggerAfter") || method.startsWith("invokeAfter") ? COMPLETED : COMPLETING;
        }
        // Hibernate calls its post-commit listeners before the manager's commit returns.
        return frame.getClassName().startsWith("org.hibernate.")
                && frame.getMethodName().equals("afterTransactionCompletion") ? COMPLETED : RUNNING;
    }

    public static TransactionProgress ofCurrentThread() {
        return StackWalker.getInstance().walk(frames -> frames.map(TransactionProgress::of)
                .max(Comparator.naturalOrder()).orElse(RUNNING));
    }
}
