package io.holdfast.spring.internal.transaction;

import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.fence.BranchCall;
import io.holdfast.fence.internal.AbortedTransactions;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jdbc.SqlListener;
import io.holdfast.spring.internal.jdbc.UncommittedTables;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SmartDataSource;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The transactions that no fence row verifies: those that an operation opens itself, and those of the senders of messages. */
final class SeparateTransactions {

    private static final Logger LOG = LoggerFactory.getLogger(SeparateTransactions.class);
    private static final Set<DataSource> WITH_MESSAGES = Collections
            .synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private SeparateTransactions() {
    }

    /** Their transactions may send a message, which must not outlive the writes before it. */
    static void observeAllOn(DataSource database) {
        WITH_MESSAGES.add(database);
    }

    /** Called when a writing transaction has begun. */
    static void observe(TransactionManager manager) {
        ConnectionHolder holder = unverified(manager);
        if (holder != null) {
            MyBatisBatches.register();
            MyBatisCaches.register(false);
            VersionConflicts.register();
        } else if (!VerifiedTransactions.isRunning() && WITH_MESSAGES.contains(TransactionGuard.databaseOf(manager))) {
            // JPA marks its transaction as rollback-only itself, but not for the statements of other libraries.
            holder = holderOn(TransactionGuard.databaseOf(manager));
        }
        if (holder != null) {
            if (manager instanceof DataSourceTransactionManager) {
                FailedCommits.register(holder);
            }
            if (CurrentScope.isActive()) {
                FailedCommits.arm();
            }
            holder.requested();
            BoundConnections.replace(holder, AbortedTransactions.observed(holder.getConnection()));
        }
    }

    /** Called when a read-only transaction has begun. */
    static void observeReads(TransactionManager manager) {
        ConnectionHolder holder = UncommittedTables.areHidden() ? holderOn(TransactionGuard.databaseOf(manager)) : null;
        if (holder != null) {
            holder.requested();
            BoundConnections.replace(holder, SqlListener.on(holder.getConnection(), UncommittedTables::check));
        }
    }

    /** Called before the commit of a writing one. */
    static void requireCommittable(TransactionManager manager) {
        ConnectionHolder holder = unverified(manager);
        if (holder != null) {
            TransactionContext branch = TransactionContext.current();
            AbortedTransactions.refuse(holder.getConnection(),
                    new BranchCall(branch.gid(), branch.branch(), Objects.requireNonNull(ClientRuntime.operation())));
        } else if (!VerifiedTransactions.isRunning()) {
            requireCommitBeforeListeners(manager);
            SpringCommits.requireMarkers();
        }
    }

    /** Never throws, because Spring would then skip the rollback. */
    static void beforeRollback(TransactionManager manager) {
        try {
            ConnectionHolder holder = CurrentScope.isActive() ? holderOn(TransactionGuard.databaseOf(manager)) : null;
            if (holder != null) {
                CurrentScope.beforeRollback(holder.getConnection());
            }
        } catch (RuntimeException e) {
            LOG.debug("The connection cannot be inspected before its rollback", e);
        }
    }

    /** Spring would report a rollback by the database as a commit, and a listener may then send a message or start a Saga. */
    private static void requireCommitBeforeListeners(TransactionManager manager) {
        String listener = TransactionSynchronizationManager.isSynchronizationActive()
                ? ApplicationCallbacks.firstAfterCommit()
                : null;
        ConnectionHolder holder = listener == null ? null : holderOn(TransactionGuard.databaseOf(manager));
        if (listener != null && holder != null) {
            AbortedTransactions.refuseBefore(listener, holder.getConnection());
        }
    }

    /** Null outside an operation, and within the transaction of a fence. */
    private static @Nullable ConnectionHolder unverified(TransactionManager manager) {
        if (!CurrentScope.isActive() || ClientRuntime.operation() == null || VerifiedTransactions.isRunning()) {
            return null;
        }
        return holderOn(TransactionGuard.databaseOf(manager));
    }

    private static @Nullable ConnectionHolder holderOn(@Nullable DataSource database) {
        // A data source that shares one connection would close it if it got a proxy back.
        return database != null && !(database instanceof SmartDataSource)
                && TransactionSynchronizationManager.getResource(database) instanceof ConnectionHolder holder
                        ? holder
                        : null;
    }
}
