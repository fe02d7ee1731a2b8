package io.holdfast.spring.internal.listener;

import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.participant.ListenerPhase;
import io.holdfast.client.internal.propagation.Scope;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tells whether a thread works for the listener of a transaction that has ended. */
public final class RunningListeners {

    private static final ThreadLocal<Boolean> IS_AFTER_OUTCOME = ThreadLocal.withInitial(() -> false);

    private RunningListeners() {
    }

    /** Runs a listener of a global transaction that has ended. */
    public static void afterOutcome(Runnable listener) {
        boolean outer = IS_AFTER_OUTCOME.get();
        IS_AFTER_OUTCOME.set(true);
        try {
            listener.run();
        } finally {
            IS_AFTER_OUTCOME.set(outer);
        }
    }

    public static boolean isAfterOutcome() {
        return IS_AFTER_OUTCOME.get();
    }

    public static void run(TransactionPhase declared, Runnable listener) {
        // With fallbackExecution, a listener also runs without any transaction.
        if (declared == TransactionPhase.BEFORE_COMMIT || !isInListener()) {
            listener.run();
            return;
        }
        ListenerPhase outer = ListenerPhase.current();
        ListenerPhase phase = declared == TransactionPhase.AFTER_ROLLBACK || outer == ListenerPhase.AFTER_ROLLBACK
                ? ListenerPhase.AFTER_ROLLBACK
                : ofCallback();
        Runnable bound = phase.bind(listener);
        if (Scope.current() instanceof BranchScope branch) {
            branch.runListener(phase, bound);
        } else {
            bound.run();
        }
    }

    /** Makes a task part of the listener that submits it. Returns the same object outside a listener. */
    public static Runnable carry(Runnable task) {
        return phase().bind(PendingConfirms.carry(task));
    }

    public static ListenerPhase phase() {
        if (ListenerPhase.current() != ListenerPhase.NONE) {
            return ListenerPhase.current();
        }
        if (mayBeInCallback() && isInListener()) {
            return ofCallback();
        }
        return Scope.current() instanceof BranchScope branch ? branch.listener() : ListenerPhase.NONE;
    }

    /** Saves most callers a stack walk. A callback that suspends its transaction still has synchronizations. */
    private static boolean mayBeInCallback() {
        return isAfterOutcome() || Scope.current() instanceof BranchScope
                || TransactionSynchronizationManager.isActualTransactionActive()
                || TransactionSynchronizationManager.isSynchronizationActive();
    }

    private static ListenerPhase ofCallback() {
        return TransactionProgress.isRollingBack() ? ListenerPhase.AFTER_ROLLBACK : ListenerPhase.AFTER_COMPLETION;
    }

    private static boolean isInListener() {
        return isAfterOutcome() || switch (TransactionProgress.ofCurrentThread()) {
            case RUNNING -> false;
            case COMPLETING -> TransactionProgress.isInBeforeCompletion();
            case COMPLETED -> true;
        };
    }
}
