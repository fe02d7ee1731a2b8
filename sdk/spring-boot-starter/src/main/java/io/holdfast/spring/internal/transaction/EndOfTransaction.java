package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.internal.AbortedTransactions;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jpa.ChangedByCommit;
import io.holdfast.spring.internal.jpa.EntitiesAfterCommit;
import io.holdfast.spring.internal.listener.TransactionProgress;
import io.holdfast.spring.internal.settings.Library;
import java.sql.Connection;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.jdbc.datasource.SmartDataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tracks whether the connection of one transaction has failed work on it while the callbacks run, which a message must not commit. */
final class EndOfTransaction implements TransactionSynchronization {

    private static final String RESTORES_AUTO_COMMIT = "mustRestoreAutoCommit";

    private final JdbcTransactionObjectSupport transaction;
    private final ConnectionHolder holder;
    private @Nullable ListenerStatements statements;
    private boolean hasApplicationCallbacks;
    private boolean isEnding;
    private boolean hasCallbacks;
    private boolean isLeftOpen;
    private boolean wasRollbackOnly;
    private boolean hasFailedListener;
    private Runnable forgetEntities = () -> {
    };

    EndOfTransaction(JdbcTransactionObjectSupport transaction) {
        this.transaction = transaction;
        this.holder = transaction.getConnectionHolder();
    }

    /** The manager commits or rolls back next. */
    void ending() {
        isEnding = true;
    }

    void listenerFailed() {
        hasFailedListener = true;
    }

    /** An annotated listener begins, which should not fail for the mistakes of an earlier one. */
    void beforeListener() {
        betweenListeners();
        if (statements != null) {
            statements.endAbortedTransaction();
        }
        if (hasCallbacks && Library.HIBERNATE.isPresent()) {
            EntitiesAfterCommit.beforeListener();
        }
    }

    void betweenListeners() {
        if (statements != null) {
            statements.betweenListeners();
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void beforeCompletion() {
        hasApplicationCallbacks = ApplicationCallbacks.firstAfterCommit() != null;
        if (hasApplicationCallbacks && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            // The holder of a JPA transaction forgets its connection after each use.
            holder.requested();
            var unused = holder.getConnection();
        }
    }

    @Override
    public void afterCommit() {
        hasCallbacks = true;
        observeListeners();
        if (Library.HIBERNATE.isPresent() && transaction.getClass().getNestHost() != DataSourceTransactionManager.class
                && ApplicationCallbacks.firstAfterCommit() != null) {
            forgetEntities = ChangedByCommit.record();
        }
    }

    /** The last callback has returned. */
    void close() {
        forgetEntities.run();
    }

    /** Spring neither commits nor rolls back if a callback before the commit throws a {@code TransactionException}. */
    @Override
    public void afterCompletion(int status) {
        if (!hasCallbacks) {
            hasCallbacks = true;
            wasRollbackOnly = holder.isRollbackOnly();
            isLeftOpen = !isEnding && !TransactionProgress.isRollingBack();
            if (!isLeftOpen) {
                observeListeners();
            }
        }
    }

    private void observeListeners() {
        Connection connection = BoundConnections.current(holder);
        if (connection == null) {
            return;
        }
        AbortedTransactions.ended(connection);
        // A data source that shares one connection would close it if it got a proxy back.
        if (hasApplicationCallbacks && TransactionSynchronizationManager.getResourceMap().entrySet().stream()
                .anyMatch(bound -> holder.equals(bound.getValue()) && !(bound.getKey() instanceof SmartDataSource))) {
            statements = new ListenerStatements(connection);
            holder.requested();
            BoundConnections.replace(holder, statements.observed());
        }
    }

    /** Null until the transaction has ended, and if its listeners are not observed. */
    @Nullable
    ListenerStatements statements() {
        return statements;
    }

    boolean hasEnded() {
        return hasCallbacks;
    }

    boolean isLeftOpen() {
        return isLeftOpen;
    }

    /** Whether a listener has failed, and Spring alone would discard its writes. A pool with auto-commit commits them. */
    boolean discardsListenerWrites() {
        if (!hasCallbacks || !hasFailedListener && (wasRollbackOnly || !holder.isRollbackOnly())) {
            return false;
        }
        return !restoresAutoCommit();
    }

    private boolean restoresAutoCommit() {
        DirectFieldAccessor fields = new DirectFieldAccessor(transaction);
        return fields.isReadableProperty(RESTORES_AUTO_COMMIT)
                && Boolean.TRUE.equals(fields.getPropertyValue(RESTORES_AUTO_COMMIT));
    }
}
