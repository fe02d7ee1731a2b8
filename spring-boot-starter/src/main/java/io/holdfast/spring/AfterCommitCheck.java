package io.holdfast.spring;

import org.springframework.beans.DirectFieldAccessor;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Fails an XA Try that has callbacks for the end of its transaction: Spring would run them at the prepare, before the decision. */
final class AfterCommitCheck implements TransactionSynchronization {

    private AfterCommitCheck() {
    }

    /** Call it after the method, so that it also sees what the before-commit listeners register. */
    static void register() {
        TransactionSynchronizationManager.registerSynchronization(new AfterCommitCheck());
    }

    @Override
    public void beforeCommit(boolean isReadOnly) {
        for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
            Class<?> type = callback.getClass();
            if (type.getName().startsWith("org.springframework.transaction.event.")) {
                if (new DirectFieldAccessor(callback)
                        .getPropertyValue("listener") instanceof TransactionalApplicationListener<?> listener
                        && listener.getTransactionPhase() != TransactionPhase.BEFORE_COMMIT) {
                    throw rejection("the " + listener.getTransactionPhase() + " listener " + listener.getListenerId());
                }
            } else if (ApplicationCallbacks.overrides(callback, "afterCommit")
                    || ApplicationCallbacks.overrides(callback, "afterCompletion", int.class)) {
                throw rejection("the synchronization " + type.getName());
            }
        }
    }

    private static IllegalStateException rejection(String callback) {
        return new IllegalStateException(callback + " would run when this @Try(xa = true) is prepared, before the"
                + " decision. Send a message from the method or from a BEFORE_COMMIT listener instead: it is delivered"
                + " only if the transaction is confirmed");
    }
}
