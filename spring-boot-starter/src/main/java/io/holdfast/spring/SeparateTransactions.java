package io.holdfast.spring;

import io.holdfast.api.Operation;
import io.holdfast.client.Client;
import io.holdfast.client.CurrentScope;
import io.holdfast.client.TransactionContext;
import io.holdfast.fence.AbortedTransactions;
import io.holdfast.fence.BranchCall;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The transactions that an operation opens itself, under a fence that has none to verify. */
final class SeparateTransactions {

    private SeparateTransactions() {
    }

    /** Called before a commit. */
    static void requireCommittable(TransactionManager manager) {
        Operation operation = CurrentScope.isActive() ? Client.operation() : null;
        DataSource database = operation == null || VerifiedTransactions.isRunning()
                ? null
                : TransactionGuard.databaseOf(manager);
        if (operation != null && database != null
                && TransactionSynchronizationManager.getResource(database) instanceof ConnectionHolder holder) {
            TransactionContext branch = TransactionContext.current();
            AbortedTransactions.refuse(holder.getConnection(),
                    new BranchCall(branch.gid(), branch.branch(), operation));
        }
    }
}
