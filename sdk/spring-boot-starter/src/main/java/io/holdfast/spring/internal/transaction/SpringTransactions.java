package io.holdfast.spring.internal.transaction;

import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.propagation.Scope;
import io.holdfast.fence.PreparingDataSource;
import io.holdfast.fence.Transactions;
import io.holdfast.fence.internal.WatchedConnection;
import io.holdfast.spring.internal.check.PartitionedWrites;
import io.holdfast.spring.internal.check.ReleasedLockCheck;
import io.holdfast.spring.internal.check.ReleasedSessionLocks;
import io.holdfast.spring.internal.check.TableCheck;
import io.holdfast.spring.internal.jdbc.BetweenSteps;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jdbc.CallObserver;
import io.holdfast.spring.internal.jdbc.UncommittedTables;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.Library;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.InfrastructureProxy;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Opens the transactions of participants with the manager of the application, so that JdbcTemplate, JPA and MyBatis join them. */
public final class SpringTransactions implements Transactions {

    private static final Logger LOG = LoggerFactory.getLogger(SpringTransactions.class);

    private final PlatformTransactionManager manager;
    private final DataSource database;
    private final ListableBeanFactory beans;
    /** Whether the database prepares the transactions instead of committing them. */
    private final boolean isPrepared;
    /** Applies unless the operation requires atomicity. */
    private final SecondTransaction second;
    private final FenceIsolation isolation;
    private final boolean checksLocks;
    private final @Nullable PartitionedWrites partitions;
    private @Nullable List<DataSource> others;

    private SpringTransactions(PlatformTransactionManager manager, DataSource database, ListableBeanFactory beans,
            boolean isPrepared, SecondTransaction second) {
        this.second = second;
        this.isPrepared = isPrepared;
        this.manager = manager;
        this.database = database;
        this.beans = beans;
        isolation = new FenceIsolation(database);
        checksLocks = CheckSwitches.isOn(beans, ReleasedLockCheck.CODE);
        partitions = isPrepared && CheckSwitches.isOn(beans, TableCheck.PARTITIONED_UNDER_XA.code())
                ? new PartitionedWrites(database)
                : null;
    }

    /** With the manager of this database: an application may have others, for another database or for messages. */
    public static Transactions on(DataSource database, ListableBeanFactory beans, SecondTransaction second) {
        if (database instanceof PreparingDataSource preparing) {
            Transactions prepared = new SpringTransactions(
                    new DataSourceTransactionManager(new JoinedByTarget(preparing)), preparing.target(), beans, true,
                    second);
            return Library.JPA.isPresent() ? new WithoutEntities(prepared, preparing.target(), beans) : prepared;
        }
        DataSourceTransactionManager own = new DataSourceTransactionManager(database);
        ObjectProvider<PlatformTransactionManager> managers = beans.getBeanProvider(PlatformTransactionManager.class);
        PlatformTransactionManager usual = managers.getIfUnique();
        boolean fits = usual != null && (!(usual instanceof ResourceTransactionManager) || isOn(own, usual));
        return new SpringTransactions(usual != null && fits
                ? usual
                : managers.orderedStream().filter(manager -> isOn(own, manager)).findFirst().orElse(own), database,
                beans, false, second);
    }

    /** Connections that JdbcTemplate and MyBatis find under the data source that they know. */
    private static final class JoinedByTarget extends DelegatingDataSource implements InfrastructureProxy {

        private final DataSource known;

        JoinedByTarget(PreparingDataSource preparing) {
            super(preparing);
            known = preparing.target();
        }

        @Override
        public Object getWrappedObject() {
            return known;
        }
    }

    private static boolean isOn(DataSourceTransactionManager own, PlatformTransactionManager manager) {
        return Objects.equals(TransactionGuard.databaseOf(manager), own.getDataSource());
    }

    /** The other databases of the application. A manager for all of them, as JTA has, commits or rolls back all. */
    private synchronized List<DataSource> others() {
        List<DataSource> known = others;
        if (known == null) {
            known = manager instanceof ResourceTransactionManager
                    ? beans.getBeanProvider(DataSource.class).stream()
                            .filter(other -> !OtherDatabases.sharesTransaction(other, database)).toList()
                    : List.of();
            others = known;
        }
        return known;
    }

    @Override

    public <T> T run(Duration timeout, Body<T> body) throws Exception {
        DeclaredTransaction declared = DeclaredTransaction.opening();
        declared.requireManagersOn(database);
        DefaultTransactionDefinition definition = definition(declared.attributes(), timeout);
        JoiningTransactions joining = LocalTry.joining();
        if (joining != null) {
            return inCaller(joining, declared, definition, body);
        }
        LocalTry.requireOtherPool(database);
        PlatformTransactionManager chosen = isPrepared
                ? manager
                : Objects.requireNonNullElse(declared.manager(), manager);
        definition.setIsolationLevel(isolation.levelFor(declared, chosen, definition));
        return run(chosen, declared, definition,
                isolation.isRepeatableRead(definition)
                        ? declared.calledIsolation().watchSnapshot(isolation.canChangeLevel())
                        : null,
                body);
    }

    private <T> T inCaller(JoiningTransactions joining, DeclaredTransaction declared,
            DefaultTransactionDefinition definition, Body<T> body) throws Exception {
        definition.setIsolationLevel(joining.admit(declared, isolation));
        try {
            return run(joining, declared, definition, joining, body);
        } catch (Throwable e) {
            joining.failed(e);
            throw e;
        }
    }

    @SuppressWarnings("try") // the other databases stay closed while the body runs
    private <T> T run(PlatformTransactionManager chosen, DeclaredTransaction declared, TransactionDefinition definition,
            @Nullable CallObserver ofIsolation, Body<T> body) throws Exception {
        TransactionStatus transaction = chosen.getTransaction(definition);
        try (OtherDatabases closed = OtherDatabases.closed(database, others(),
                declared.requiresAtomicity() ? SecondTransaction.REFUSED_IN_OPERATION : second);
                CalledTransactions calls = CalledTransactions.open(observers(declared, ofIsolation),
                        declared.isTransactional() || chosen instanceof JoiningTransactions)) {
            MyBatisCaches.register(isPrepared);
            MyBatisBatches.register();
            VersionConflicts.register();
            watchConnection(chosen);
            Connection connection = DataSourceUtils.getConnection(database);
            if (chosen instanceof DataSourceTransactionManager jdbc && TransactionSynchronizationManager
                    .getResource(Objects.requireNonNull(jdbc.getDataSource())) instanceof ConnectionHolder holder) {
                FailedCommits.register(holder);
                FailedCommits.arm();
            }
            T result;
            try {
                result = calls.runBody(body, connection);
            } finally {
                DataSourceUtils.releaseConnection(connection, database);
            }
            if (isPrepared) {
                SpringCaches.beforePrepare();
                AfterCommitCheck.register();
            } else if (chosen instanceof DataSourceTransactionManager) {
                ListenerWrites.register(connection);
            }
            commit(chosen, transaction, calls);
            return result;
        } catch (Throwable e) {
            rollBack(chosen, transaction, e);
            throw e;
        }
    }

    /** Any other manager, such as that of JPA, or a listener may have its own reference to the connection. */
    private void watchConnection(PlatformTransactionManager chosen) throws SQLException {
        if ((chosen.getClass() == DataSourceTransactionManager.class
                || chosen.getClass() == JdbcTransactionManager.class)
                && database.equals(((DataSourceTransactionManager) chosen).getDataSource())
                && TransactionSynchronizationManager.getResource(database) instanceof ConnectionHolder holder
                && TransactionGuard.isOnlyListenerOf((DataSourceTransactionManager) chosen)
                && WatchedConnection.supports(database, holder.getConnection())) {
            BoundConnections.replacePermanently(holder, WatchedConnection.around(holder.getConnection()));
        }
    }

    private List<CallObserver> observers(DeclaredTransaction declared, @Nullable CallObserver ofIsolation) {
        return Stream.<@Nullable CallObserver>of(ofIsolation,
                ofIsolation instanceof JoiningTransactions ? null : BranchTimeout.register(database),
                declared.isTransactional() ? null : UncommittedTables.register(),
                checksLocks ? new ReleasedSessionLocks() : null,
                partitions == null ? null : partitions.observer())
                .<CallObserver>flatMap(Stream::ofNullable).toList();
    }

    @Override
    public Runnable rejectWrites() {
        return BetweenSteps.begin(database, others());
    }

    private static DefaultTransactionDefinition definition(TransactionDefinition declared, Duration timeout) {
        DefaultTransactionDefinition definition = new DefaultTransactionDefinition(
                TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        int limit = declared.getTimeout() < 0 ? Integer.MAX_VALUE : declared.getTimeout();
        // Phase 2 has to succeed. The coordinator stops waiting, and its retry finds the call completed.
        boolean mayOutlastCall = declared.getTimeout() > 0 && Scope.current() instanceof BranchScope branch
                && !branch.isForward();
        definition.setTimeout(
                mayOutlastCall ? limit : (int) Math.max(1, Math.min(limit, timeout.plusMillis(999).toSeconds())));
        return definition;
    }

    /** An exception from an after-commit callback does not undo the commit, so it is no failure of the operation. */
    private static void commit(PlatformTransactionManager manager, TransactionStatus transaction,
            CalledTransactions calls) {
        AtomicBoolean isCommitted = new AtomicBoolean();
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean isReadOnly) {
                    calls.requireNoHiddenFailure();
                    if (transaction.isNewTransaction()) {
                        BrokerTransactions.requireNone();
                    }
                    refuseRollbackOnly(transaction.isRollbackOnly(), "an operation");
                }

                @Override
                public void afterCompletion(int status) {
                    isCommitted.set(status == STATUS_COMMITTED);
                }
            });
        }
        try {
            manager.commit(transaction);
        } catch (RuntimeException e) {
            if (e instanceof UnexpectedRollbackException && !isCommitted.get()) {
                throw new UnexpectedRollbackException("the transaction of the operation, step or undo is"
                        + " rollback-only. The code called setRollbackOnly(), or caught an exception from a"
                        + " @Transactional method. Let the exception propagate. Throw OngoingException outside any"
                        + " TransactionTemplate",
                        e);
            }
            if (!isCommitted.get()) {
                throw e;
            }
            LOG.error("A callback failed after the transaction of a branch had committed. It is not retried", e);
        }
    }

    /** Spring tests that mark before the listeners. If one of them sets it, Spring commits and then reports a rollback. */
    static void refuseRollbackOnly(boolean isMarked, String owner) {
        if (isMarked) {
            throw new IllegalStateException("the method or a listener has marked the transaction of " + owner
                    + " as rollback-only, or has caught the exception of a @Transactional method");
        }
    }

    private static void rollBack(PlatformTransactionManager manager, TransactionStatus transaction, Throwable why) {
        try {
            if (!transaction.isCompleted()) {
                manager.rollback(transaction);
            }
        } catch (RuntimeException e) {
            why.addSuppressed(e);
        }
    }
}
