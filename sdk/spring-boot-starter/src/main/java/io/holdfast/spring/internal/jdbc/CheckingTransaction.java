package io.holdfast.spring.internal.jdbc;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A read-write transaction that checks the statements on its connections itself. */
public interface CheckingTransaction extends TransactionSynchronization {

    /** False once it has begun to commit or roll back. */
    boolean isOpen();

    static boolean isOpenOnThread() {
        return TransactionSynchronizationManager.isSynchronizationActive() && TransactionSynchronizationManager
                .getSynchronizations().stream()
                .anyMatch(callback -> callback instanceof CheckingTransaction transaction && transaction.isOpen());
    }
}
