package io.holdfast.spring.internal.transaction;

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
        String callback = ApplicationCallbacks.firstAfterCommit();
        if (callback != null) {
            throw rejection(callback);
        }
    }

    private static IllegalStateException rejection(String callback) {
        return new IllegalStateException(callback + " would run when this @Try(xa = true) is prepared, before the"
                + " decision. Send a message from the method or from a BEFORE_COMMIT listener instead: it is delivered"
                + " only if the transaction is confirmed");
    }
}
