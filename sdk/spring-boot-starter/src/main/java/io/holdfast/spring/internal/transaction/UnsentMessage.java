package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.listener.TransactionProgress;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Prevents the commit of a transaction whose message has failed in {@code beforeCompletion}, where Spring ignores exceptions. */
record UnsentMessage(RuntimeException failure) implements TransactionSynchronization {

    static void record(RuntimeException failure) {
        if (TransactionSynchronizationManager.isSynchronizationActive() && TransactionProgress.isInBeforeCompletion()) {
            TransactionSynchronizationManager.registerSynchronization(new UnsentMessage(failure));
        }
    }

    static void requireNone() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
                if (callback instanceof UnsentMessage unsent) {
                    throw unsent.failure();
                }
            }
        }
    }
}
