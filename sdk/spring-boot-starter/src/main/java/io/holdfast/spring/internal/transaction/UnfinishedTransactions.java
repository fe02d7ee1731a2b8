package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.jdbc.OperationWatch;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;

/**
 * The database transactions that one run of an operation has begun and not completed. They would never commit, and they would stay bound to a
 * pooled thread, where the transactions of later operations join them.
 */
public final class UnfinishedTransactions {

    public static final OperationWatch<UnfinishedTransactions> OF_OPERATION = new OperationWatch<>(
            UnfinishedTransactions::new,
            UnfinishedTransactions::requireNone, UnfinishedTransactions::rollBack);

    private static final Logger LOG = LoggerFactory.getLogger(UnfinishedTransactions.class);

    private record Begun(PlatformTransactionManager manager, TransactionStatus status) {}

    /** The innermost one first. */
    private final Deque<Begun> open = new ArrayDeque<>(2);

    static void begun(PlatformTransactionManager manager, TransactionStatus status) {
        UnfinishedTransactions operation = OF_OPERATION.current();
        if (operation != null) {
            operation.forgetCompleted();
            operation.open.push(new Begun(manager, status));
        }
    }

    private void forgetCompleted() {
        open.removeIf(transaction -> transaction.status().isCompleted());
    }

    private void requireNone() {
        forgetCompleted();
        if (!open.isEmpty()) {
            throw new IllegalStateException("the operation began a database transaction and did not complete it."
                    + " Call commit or rollback on every path after getTransaction, or use a TransactionTemplate");
        }
    }

    private void rollBack() {
        forgetCompleted();
        for (Begun transaction : open) {
            try {
                transaction.manager().rollback(transaction.status());
            } catch (RuntimeException e) {
                LOG.warn("Could not roll back a transaction that an operation left open", e);
            }
        }
    }
}
