package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.jpa.OpenSessions;
import java.util.List;
import org.hibernate.Transaction;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A {@link CalledTransactions call} from a listener that the fence has deferred past its commit. Spring lets it join the ended transaction,
 * which never saves its entities. It gets a new transaction of the same session, because a second connection could exhaust the pool.
 */
final class CallAfterCommit {

    private static final ThreadLocal<Boolean> IS_RUNNING = ThreadLocal.withInitial(() -> false);

    interface Call {
        @Nullable
        Object run() throws Throwable;
    }

    private CallAfterCommit() {
    }

    static boolean isRunning() {
        return IS_RUNNING.get();
    }

    static @Nullable Object run(Call call) throws Throwable {
        List<SharedSessionContractImplementor> sessions = OpenSessions.ofThread();
        if (sessions.size() != 1 || sessions.get(0).isTransactionInProgress()
                || !TransactionSynchronizationManager.isActualTransactionActive()) {
            return call.run();
        }
        Transaction transaction = sessions.get(0).beginTransaction();
        IS_RUNNING.set(true);
        try {
            Object result = call.run();
            transaction.commit();
            return result;
        } finally {
            IS_RUNNING.remove();
            if (transaction.isActive()) {
                transaction.rollback();
            }
        }
    }
}
