package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.PreparingDataSource;
import io.holdfast.fence.Transactions;
import io.holdfast.fence.internal.GuardedConnection;
import io.holdfast.spring.internal.check.LogFlushCheck;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jpa.FlushedEntities;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.Library;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps application code from ending the Spring transaction of a branch, and lets the fence verify the transaction after the application's
 * callbacks have run. Thread-safe.
 */
public final class VerifiedTransactions implements Transactions {

    /** Of the transaction that this thread runs: a failed verification that Spring would only log. */
    private static final ThreadLocal<@Nullable AtomicReference<@Nullable Exception>> LATE_FAILURE = new ThreadLocal<>();

    private final Transactions transactions;
    private final DataSource database;

    private final ListableBeanFactory beans;
    private final @Nullable LogFlushCheck logFlush;
    private volatile @Nullable Optional<HibernateTenants> tenants;

    public VerifiedTransactions(Transactions transactions, DataSource database, ListableBeanFactory beans) {
        this.beans = beans;
        this.transactions = transactions;
        this.database = database;
        logFlush = CheckSwitches.isOn(beans, LogFlushCheck.CODE) ? new LogFlushCheck() : null;
    }

    /** Whether a fence has a transaction open on this thread. */
    public static boolean isRunning() {
        return LATE_FAILURE.get() != null;
    }

    @Override
    public <T> T run(Duration timeout, Body<T> body) throws Exception {
        // It would take over the connection, and ignore the commit.
        requireNoDynamicTransaction();
        AtomicReference<@Nullable Exception> outer = LATE_FAILURE.get();
        AtomicReference<@Nullable Exception> lateFailure = new AtomicReference<>();
        LATE_FAILURE.set(lateFailure);
        T result;
        try {
            result = guarded(timeout, body);
        } catch (Exception e) {
            throw Objects.requireNonNullElse(lateFailure.get(), e);
        } finally {
            LATE_FAILURE.set(outer);
        }
        Exception failure = lateFailure.get();
        if (failure != null) {
            throw failure;
        }
        return result;
    }

    private <T> T guarded(Duration timeout, Body<T> body) throws Exception {
        return transactions.run(timeout, connection -> {
            if (logFlush != null) {
                logFlush.verifyAgain(connection);
            }
            HibernateTenants hibernate = database instanceof PreparingDataSource ? null : tenants();
            Runnable requireTenant = hibernate == null ? null : hibernate.pin();
            if (!(TransactionSynchronizationManager.getResource(target()) instanceof ConnectionHolder holder)) {
                return body.run(connection);
            }
            Connection bound = holder.getConnection();
            BoundConnections.replace(holder,
                    GuardedConnection.of(bound, sql -> {
                        requireNoDynamicTransaction();
                        CalledTransactions.beforeStatement(sql);
                        if (requireTenant != null) {
                            requireTenant.run();
                        }
                    }, CalledTransactions.missListener()));
            try {
                return body.run(connection);
            } finally {
                BoundConnections.replace(holder, bound);
            }
        });
    }

    /** The data source that the application knows. */
    private DataSource target() {
        return database instanceof PreparingDataSource preparing ? preparing.target() : database;
    }

    private static void requireNoDynamicTransaction() {
        if (DynamicTransactions.isOpen()) {
            throw new IllegalStateException("@DSTransactional cannot roll back within the transaction of a branch."
                    + " Use @Transactional there, and a branch for each database");
        }
    }

    /** Listeners, MyBatis batches and entity callbacks still run statements after the method has returned. */
    @Override
    public void beforeCommit(LastStatement last) throws SQLException {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            last.run();
            return;
        }
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean isReadOnly) {
                if (Library.JPA.isPresent() && !LocalTry.isJoining()) {
                    flushEntities();
                    if (Library.HIBERNATE.isPresent()) {
                        FlushedEntities.afterLastFlush();
                    }
                }
                AtomicReference<@Nullable Exception> lateFailure = LATE_FAILURE.get();
                if (lateFailure != null && TransactionSynchronizationManager.getSynchronizations().stream()
                        .anyMatch(callback -> ApplicationCallbacks.overrides(callback, "beforeCompletion"))
                        && TransactionSynchronizationManager.getResource(database) instanceof ConnectionHolder holder) {
                    TransactionSynchronizationManager
                            .registerSynchronization(new LateVerification(last, holder, lateFailure));
                    return;
                }
                try {
                    last.run();
                } catch (SQLException e) {
                    throw new UncategorizedSQLException("The transaction of a branch cannot commit", null, e);
                }
            }
        });
    }

    /** Follows the application's {@code beforeCompletion} callbacks. No exception stops the commit then, but a closed connection does. */
    private record LateVerification(LastStatement last, ConnectionHolder holder,
            AtomicReference<@Nullable Exception> failure) implements TransactionSynchronization {

        @Override
        public void beforeCompletion() {
            try {
                SpringTransactions.refuseRollbackOnly(holder.isRollbackOnly(), "an operation");
                last.run();
            } catch (SQLException | RuntimeException e) {
                failure.set(e);
                try (Connection connection = holder.getConnection()) {
                    connection.rollback();
                } catch (SQLException later) {
                    e.addSuppressed(later);
                }
            }
        }
    }

    @Override
    public @Nullable Connection currentConnection() {
        HibernateTenants hibernate = tenants();
        if (hibernate != null && TransactionSynchronizationManager.isActualTransactionActive()
                && hibernate.isSwitched()) {
            return null;
        }
        return TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.getResource(database) instanceof ConnectionHolder holder
                        ? holder.getConnection()
                        : null;
    }

    @Override
    public boolean selectsDatabase() {
        HibernateTenants hibernate = tenants();
        return hibernate != null && hibernate.selectsDatabase();
    }

    @Override
    public <T> T onSelectedDatabase(Body<T> body) throws Exception {
        return Objects.requireNonNull(tenants()).withConnection(body);
    }

    @Override
    public boolean filtersRows() {
        return tenants() != null && !selectsDatabase();
    }

    @Override
    public @Nullable String rowTenant() {
        HibernateTenants hibernate = tenants();
        return hibernate == null || hibernate.selectsDatabase() ? null : hibernate.current();
    }

    @Override
    public boolean hasCallbacksBeforeCommit() {
        return TransactionSynchronizationManager.isSynchronizationActive() && ApplicationCallbacks.hasAnyBeforeCommit();
    }

    @Override
    public boolean hasCallbacksAfterCommit() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && ApplicationCallbacks.firstAfterCommit() != null;
    }

    @Override
    public void flush() {
        MyBatisBatches.runQueued();
        if (Library.JPA.isPresent()) {
            flushEntities();
        }
    }

    @Override
    public @Nullable Object stored(Object entity) {
        return Library.HIBERNATE.isPresent() ? EntityTransactions.stored(entity) : null;
    }

    @Override
    public Runnable rejectWrites() {
        return transactions.rejectWrites();
    }

    private @Nullable HibernateTenants tenants() {
        Optional<HibernateTenants> known = tenants;
        if (known == null) {
            known = Optional.ofNullable(Library.HIBERNATE.isPresent() ? HibernateTenants.on(target(), beans) : null);
            tenants = known;
        }
        return known.orElse(null);
    }

    private static void flushEntities() {
        for (Object resource : TransactionSynchronizationManager.getResourceMap().values().toArray()) {
            if (resource instanceof EntityManagerHolder holder && holder.getEntityManager().isJoinedToTransaction()) {
                holder.getEntityManager().flush();
            }
        }
    }
}
