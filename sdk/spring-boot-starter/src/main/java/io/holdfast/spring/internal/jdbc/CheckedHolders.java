package io.holdfast.spring.internal.jdbc;

import io.holdfast.client.internal.propagation.StrayWrite;
import java.sql.Connection;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.SmartDataSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Applies {@link StatementChecks} to a connection that Spring has bound outside a {@link CheckingTransaction}: for a manager that is
 * no bean, for a read-only transaction, which MariaDB does not enforce, or for another library in a method with {@code SUPPORTS}. Thread-safe.
 */
final class CheckedHolders {

    private static final Map<ConnectionHolder, Connection> CHECKED = Collections.synchronizedMap(new WeakHashMap<>());

    private CheckedHolders() {
    }

    /** @param database the key of Spring's resource */
    @SuppressWarnings("ReferenceEquality") // a proxy equals its target
    static void beforeUse(Object database) {
        if (!StrayWrite.isPossible() || database instanceof SmartDataSource || CheckingTransaction.isOpenOnThread()) {
            return;
        }
        if (TransactionSynchronizationManager.getResource(database) instanceof ConnectionHolder holder
                && holder.getConnectionHandle() != null && CHECKED.get(holder) != holder.getConnection()) {
            Connection connection = holder.getConnection();
            BoundConnections.listen(holder, sql -> StatementChecks.run(sql, connection));
            CHECKED.put(holder, holder.getConnection());
        }
    }
}
