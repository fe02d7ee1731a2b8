package io.holdfast.spring;

import io.holdfast.client.Client;
import io.holdfast.client.CurrentScope;
import io.holdfast.client.TransactionContext;
import io.holdfast.fence.AbortedTransactions;
import io.holdfast.fence.BranchCall;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The transactions that an operation opens itself, under a fence that has none to verify. */
final class SeparateTransactions {

    private SeparateTransactions() {
    }

    /** Called when a writing transaction has begun. */
    static void observe(TransactionManager manager) {
        ConnectionHolder holder = unverified(manager);
        if (holder != null) {
            MyBatisBatches.register();
            holder.requested();
            BoundConnections.replace(holder, AbortedTransactions.observed(holder.getConnection()));
        }
    }

    /** Called before its commit. */
    static void requireCommittable(TransactionManager manager) {
        ConnectionHolder holder = unverified(manager);
        if (holder != null) {
            TransactionContext branch = TransactionContext.current();
            AbortedTransactions.refuse(holder.getConnection(),
                    new BranchCall(branch.gid(), branch.branch(), Objects.requireNonNull(Client.operation())));
        }
    }

    /** Null outside an operation, and within the transaction of a fence. */
    private static @Nullable ConnectionHolder unverified(TransactionManager manager) {
        if (!CurrentScope.isActive() || Client.operation() == null || VerifiedTransactions.isRunning()) {
            return null;
        }
        DataSource database = TransactionGuard.databaseOf(manager);
        return database != null
                && TransactionSynchronizationManager.getResource(database) instanceof ConnectionHolder holder
                        ? holder
                        : null;
    }
}
