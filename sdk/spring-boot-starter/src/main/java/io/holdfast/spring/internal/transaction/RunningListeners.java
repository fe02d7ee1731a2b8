package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.participant.ListenerPhase;
import io.holdfast.client.internal.propagation.Scope;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tells whether a thread works for the listener of a transaction that has ended. */
public final class RunningListeners {

    private static final ThreadLocal<ListenerPhase> DECLARED = ThreadLocal.withInitial(() -> ListenerPhase.NONE);

    private RunningListeners() {
    }

    static void run(TransactionPhase declared, Runnable listener) {
        // With fallbackExecution, a listener also runs without any transaction.
        if (declared == TransactionPhase.BEFORE_COMMIT || !ListenerRejections.isInListener()) {
            listener.run();
            return;
        }
        ListenerPhase outer = DECLARED.get();
        ListenerPhase phase = declared == TransactionPhase.AFTER_ROLLBACK || outer == ListenerPhase.AFTER_ROLLBACK
                ? ListenerPhase.AFTER_ROLLBACK
                : ofCallback();
        DECLARED.set(phase);
        try {
            if (Scope.current() instanceof BranchScope branch) {
                branch.runListener(phase, listener);
            } else {
                listener.run();
            }
        } catch (RuntimeException e) {
            // The rejection may have occurred in a task that the listener has waited for.
            RefusedException.rejectionIn(e).ifPresent(ListenerRejections::add);
            throw e;
        } finally {
            DECLARED.set(outer);
        }
    }

    /** Makes a task part of the listener that submits it. Returns the same object outside a listener. */
    public static Runnable carry(Runnable task) {
        ListenerPhase phase = phase();
        return phase == ListenerPhase.NONE ? task : ListenerRejections.carry(() -> {
            ListenerPhase outer = DECLARED.get();
            DECLARED.set(phase);
            try {
                task.run();
            } finally {
                DECLARED.set(outer);
            }
        });
    }

    public static ListenerPhase phase() {
        if (DECLARED.get() != ListenerPhase.NONE) {
            return DECLARED.get();
        }
        if (mayBeInCallback() && ListenerRejections.isInListener()) {
            return ofCallback();
        }
        return Scope.current() instanceof BranchScope branch ? branch.listener() : ListenerPhase.NONE;
    }

    /** Saves most callers a stack walk. A callback that suspends its transaction still has synchronizations. */
    private static boolean mayBeInCallback() {
        return TransactionalEvents.isAfterOutcome() || Scope.current() instanceof BranchScope
                || TransactionSynchronizationManager.isActualTransactionActive()
                || TransactionSynchronizationManager.isSynchronizationActive();
    }

    private static ListenerPhase ofCallback() {
        return TransactionProgress.isRollingBack() ? ListenerPhase.AFTER_ROLLBACK : ListenerPhase.AFTER_COMPLETION;
    }
}
