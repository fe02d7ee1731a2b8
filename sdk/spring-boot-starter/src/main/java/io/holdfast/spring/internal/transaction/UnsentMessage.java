package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.internal.AbortedTransactions;
import io.holdfast.spring.internal.listener.TransactionProgress;
import java.sql.Connection;
import java.util.function.BooleanSupplier;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Prevents the commit of a transaction whose message has failed in {@code beforeCompletion}, where Spring ignores exceptions, or has made the
 * database roll back the writes before it.
 */
record UnsentMessage(RuntimeException failure, BooleanSupplier preventsCommit) implements TransactionSynchronization {

    static void record(RuntimeException failure, Connection connection) {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            boolean isIgnored = TransactionProgress.isInBeforeCompletion();
            TransactionSynchronizationManager.registerSynchronization(
                    new UnsentMessage(failure, () -> isIgnored || AbortedTransactions.hasLostWrites(connection)));
        }
    }

    static void requireNone() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
                if (callback instanceof UnsentMessage unsent && unsent.preventsCommit().getAsBoolean()) {
                    throw unsent.failure();
                }
            }
        }
    }
}
