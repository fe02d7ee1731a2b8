package io.holdfast.spring.internal.transaction;

import java.util.Map;
import java.util.function.BooleanSupplier;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.ResourceHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Finds out whether a Confirm has left anything in the transaction of its batch that the next one must not share. */
public final class SharedTransaction {

    private SharedTransaction() {
    }

    /** Called before a Confirm. The result is true if the transaction has no session, and has gained no callback or resource since. */
    public static BooleanSupplier watch() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return () -> false;
        }
        int callbacks = TransactionSynchronizationManager.getSynchronizations().size();
        Map<Object, Object> resources = Map.copyOf(TransactionSynchronizationManager.getResourceMap());
        return () -> TransactionSynchronizationManager.getSynchronizations().size() == callbacks
                && TransactionSynchronizationManager.getResourceMap().equals(resources)
                && resources.values().stream().noneMatch(SharedTransaction::isSession);
    }

    private static boolean isSession(Object resource) {
        return resource instanceof ResourceHolder && !(resource instanceof ConnectionHolder);
    }
}
