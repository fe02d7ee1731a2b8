package io.holdfast.spring.internal.transaction;

import io.holdfast.api.Operation;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.caller.LocalTransaction;
import io.holdfast.client.internal.caller.LocalTransaction.Ending;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.participant.CallerCommit;
import io.holdfast.client.internal.propagation.BranchTenant;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.fence.BranchCall;
import io.holdfast.fence.internal.SqlErrors;
import io.holdfast.fence.internal.TransactionalFence;
import io.holdfast.fence.internal.routing.Routes;
import io.holdfast.fence.internal.routing.RoutingDataSource;
import io.holdfast.spring.internal.analysis.UsedFields;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jdbc.CallObserver;
import io.holdfast.spring.internal.jdbc.SqlText;
import io.holdfast.spring.internal.jdbc.WritingFunctions;
import io.holdfast.spring.internal.jpa.BypassedEntities;
import io.holdfast.spring.internal.jpa.CallerEntities;
import io.holdfast.spring.internal.jpa.OpenSessions;
import io.holdfast.spring.internal.jpa.RacingEntities;
import io.holdfast.spring.internal.jpa.ReadOnlyEntities;
import io.holdfast.spring.internal.jpa.UnflushedChanges;
import io.holdfast.spring.internal.settings.Library;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.support.SimpleTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs one Try as a part of its caller's transaction: with the same connection, ORM sessions and application callbacks. Only the checks of the
 * fence end with the Try. Its failure fails the caller. For the thread of the caller.
 */
final class JoiningTransactions implements PlatformTransactionManager, CallObserver {

    private final DatabaseTransaction caller;
    private final TransactionalFence fence;

    private final boolean isDeciding = CurrentScope.isDecidedHere();

    private final PreviousStatement previous = new PreviousStatement();
    private final CallerCommit commit;
    private @Nullable EarlySnapshot snapshot;
    private @Nullable Throwable failure;
    private List<TransactionSynchronization> ofCaller = List.of();
    private int statements;
    private boolean outdatesMappers;
    private Supplier<UsedFields> usedFields = () -> UsedFields.NONE;
    private @Nullable ReadOnlyEntities readOnly;

    /** The messages of a Try query it. */
    private final String fenceTable;

    JoiningTransactions(DatabaseTransaction caller, TransactionalFence fence, Duration remaining) throws SQLException {
        this.commit = new CallerCommit(remaining);
        this.fenceTable = fence.database.rows().table();
        this.caller = caller;
        this.fence = fence;
    }

    /** Returns the isolation level of the caller, if the Try can run in its transaction. */
    int admit(DeclaredTransaction operation, FenceIsolation isolation) throws Exception {
        if (failure != null) {
            // The writes of the failed attempt are still in the transaction.
            throw failure instanceof Exception first ? first : new IllegalStateException(failure);
        }
        if (caller.status().isRollbackOnly()) {
            throw new IllegalStateException(
                    "the transaction of the caller is already marked rollback-only. It cannot continue after a failed or rejected Try, or another exception of a @Transactional method");
        }
        if (operation.hasExternalCancel()) {
            throw new IllegalStateException(
                    "the Cancel of this branch uses an external system, state in memory or its own connection, but would be skipped if the"
                            + " caller's transaction rolled the Try back. Use the intent fence, or remove @Transactional from the caller");
        }
        DataSource database = fence.database.source();
        if (operation.hasAspects() && !(database instanceof RoutingDataSource) && Routes.mayRoute(database)) {
            throw new IllegalStateException("an aspect of this Try may select another database of "
                    + database.getClass().getName()
                    + " than that of the caller's transaction. Exclude the participant from the aspect, use a pool or a bean of"
                    + " AbstractRoutingDataSource, or remove @Transactional from the caller");
        }
        // With a tenant, the application selects the schema for each call.
        if (!operation.selectsSchema() && BranchTenant.ofGid(TransactionContext.current().gid()) == null) {
            fence.requireSessionOfPool(caller.holder().getConnection());
        }
        usedFields = operation.usedFields();
        int level = isolation.ofOpenTransaction(caller.holder().getConnection());
        int declared = operation.attributes().getIsolationLevel();
        int needed = declared == TransactionDefinition.ISOLATION_DEFAULT
                ? operation.calledIsolation().levelOn(level)
                : declared;
        if (needed != level && level != TransactionDefinition.ISOLATION_SERIALIZABLE) {
            throw new IllegalStateException(
                    "this Try runs in the transaction of its caller, which has another isolation"
                            + " level. Use @Transactional(isolation = Isolation." + Stream.of(Isolation.values())
                                    .filter(one -> one.value() == needed).findFirst().orElseThrow()
                            + ") on the caller");
        }
        snapshot = level == TransactionDefinition.ISOLATION_REPEATABLE_READ
                ? EarlySnapshot.ofCaller(JoiningTransactions::staleSnapshot)
                : null;

        return level;
    }

    private static RuntimeException staleSnapshot() {
        return new IllegalStateException(
                "this Try runs a query after or within a lock or write, and would read the older snapshot of its"
                        + " caller's transaction. Use @Transactional(isolation = Isolation.READ_COMMITTED) on the caller"
                        + Optional.ofNullable(TransactionSynchronizationManager.getCurrentTransactionName())
                                .map(name -> ", " + name).orElse(""));
    }

    void failed(Throwable cause) {
        // The fence repeats its own insert after it has met the row of a duplicate.
        if (statements > 1 || !(cause instanceof SQLException error && SqlErrors.isDuplicate(error))) {
            failure = cause;
            caller.enlist(new LocalTransaction.Member() {
                @Override
                public boolean preventsCommit() {
                    return true;
                }

                @Override
                public void verify() {
                    throw new IllegalStateException(
                            "the database transaction is rolled back, because a Try failed in it", cause);
                }

                @Override
                public void ended(Ending ending) {
                    // The rollback has removed its writes.
                }
            });
        }
    }

    @Override
    public void beforeStatement(String sql) {
        if (sql.contains(fenceTable)) {
            previous.afterOwnQuery();
            previous.afterOwnWrite();
        } else if (!sql.contains("information_schema.")) {
            previous.check(sql);
        }
        if (!WritingFunctions.mayBeCalledBy(sql)
                || Library.HIBERNATE.isPresent() && (CallerEntities.isComparing() || RacingEntities.isComparing()
                        || UnflushedChanges.isFlushingForOthers())) {
            return;
        }
        statements++;
        if (sql.contains(fenceTable)) {
            return;
        }
        outdatesMappers = outdatesMappers || Library.MYBATIS_SPRING.isPresent()
                && WritingFunctions.mayChangeData(sql, caller.holder().getConnection());
        if (Library.HIBERNATE.isPresent() && OpenSessions.haveEntities()) {
            protectEntities(sql);
        }
        if (snapshot != null && !sql.contains("information_schema.")) {
            snapshot.beforeStatement(sql);
            if ((SqlText.locks(sql) || SqlText.mayChangeData(sql))
                    && WritingFunctions.readSnapshotIn(sql, caller.holder().getConnection())) {
                snapshot.startOver();
            }
        }
    }

    private void protectEntities(String sql) {
        boolean callsWriter = WritingFunctions.areCalledBy(sql, caller.holder().getConnection());
        // Hibernate does not know a lock in native SQL, and returns the entity that the caller has loaded.
        if (callsWriter || SqlText.mayChangeExistingRows(sql) || SqlText.locks(sql)) {
            Set<String> words = SqlText.words(sql);
            BypassedEntities.beforeUpdate(
                    table -> callsWriter || words.contains("call") || words.contains(SqlText.tableName(table)),
                    !callsWriter && !SqlText.mayChangeData(sql), caller);
        }
        if (callsWriter || SqlText.mayChangeData(sql)) {
            RacingEntities.beforeWriteOfTry();
            CallerEntities.beforeWriteOfTry(sql, callsWriter || SqlText.words(sql).contains("call"));
        }
        if (SqlText.locks(sql)) {
            CallerEntities.beforeLockOfTry();
        }
    }

    @Override
    public void requireNoFinding() {
        if (snapshot != null) {
            snapshot.requireNoFinding();
        }
    }

    @Override
    public TransactionStatus getTransaction(@Nullable TransactionDefinition definition) {
        statements = 0;
        previous.afterOwnQuery();
        previous.afterOwnWrite();
        if (Library.HIBERNATE.isPresent()) {
            readOnly = ReadOnlyEntities.ofThread();
            CallerEntities.beginTry(caller, usedFields, snapshot != null);
        }
        ofCaller = TransactionSynchronizationManager.getSynchronizations();
        activate(ofCaller.stream().filter(callback -> !isCheck(callback)).toList());
        TransactionSynchronizationManager.registerSynchronization(new NoSuspension());
        return new SimpleTransactionStatus(false) {
            @Override
            public boolean isRollbackOnly() {
                return caller.status().isRollbackOnly();
            }
        };
    }

    /** A message is submitted with the real commit. */
    private static boolean isCheck(TransactionSynchronization callback) {
        Class<?> owner = callback.getClass().getNestHost();
        return owner.getName().startsWith("io.holdfast.spring.internal.") && owner != SpringCommits.class;
    }

    private static List<TransactionSynchronization> checks() {
        return TransactionSynchronizationManager.getSynchronizations().stream().filter(JoiningTransactions::isCheck)
                .toList();
    }

    private static void activate(List<TransactionSynchronization> callbacks) {
        TransactionSynchronizationManager.clearSynchronization();
        TransactionSynchronizationManager.initSynchronization();
        callbacks.forEach(TransactionSynchronizationManager::registerSynchronization);
    }

    @Override
    public void commit(TransactionStatus status) {
        caller.runQueuedAroundTry();
        if (readOnly != null) {
            CallerEntities.requireNoFailure();
            LateLocks.checkSessions();
            readOnly.requireNoLostChange();
        }
        checks().forEach(check -> check.beforeCommit(false));
        TransactionContext branch = TransactionContext.current();
        caller.enlist(new FenceRow(new BranchCall(branch.gid(), branch.branch(), Operation.TRY)));
        if (branch instanceof BranchScope scope) {
            caller.enlist(commit);
            scope.commitWith(commit);
        }
        handOver(status);
    }

    @Override
    public void rollback(TransactionStatus status) {
        handOver(status);

    }

    private void handOver(TransactionStatus status) {
        ((SimpleTransactionStatus) status).setCompleted();
        if (outdatesMappers) {
            // A mapper would answer a repeated query from its cache, even one that writes, or whose rows a template has changed.
            MyBatisCaches.outdateSessions();
        }
        if (Library.HIBERNATE.isPresent()) {
            CallerEntities.endTry();
        }
        List<TransactionSynchronization> all = new ArrayList<>(ofCaller);
        try {
            checks().forEach(TransactionSynchronization::beforeCompletion);
        } finally {
            TransactionSynchronizationManager.getSynchronizations().stream()
                    .filter(callback -> !ofCaller.contains(callback))
                    .map(this::forCaller).forEach(all::addAll);
            activate(all);
            if (all.stream().skip(ofCaller.size()).anyMatch(ApplicationCallbacks::followsCommit)) {
                MyBatisBatches.register();
                TransactionSynchronizationManager.registerSynchronization(new CommitOfListeners());
            }
        }
    }

    private List<TransactionSynchronization> forCaller(TransactionSynchronization ofTry) {
        if (isCheck(ofTry)) {
            return CallbackOfTry.ofCheck(ofTry);
        }
        return !isDeciding && ApplicationCallbacks.followsCommit(ofTry)
                ? CallbackOfTry.ofApplication(ofTry)
                : List.of(ofTry);
    }

    /** Verifies that the Try survives the rest of the transaction. */
    private final class FenceRow implements LocalTransaction.Member {

        private final BranchCall call;

        FenceRow(BranchCall call) {
            this.call = call;
        }

        @Override
        public void verify() {
            SQLException cause = null;
            try {
                if (fence.hasRow(call, caller.holder().getConnection())) {
                    return;
                }
            } catch (SQLException e) {
                cause = e;
            }
            throw new IllegalStateException("the database has rolled back " + call
                    + ". Do not continue a transaction after an SQL error, and set savepoints through Spring", cause);
        }

        @Override
        public void ended(Ending ending) {
            // The global transaction is a member of its own.
        }
    }

    /** The listeners of its Confirm and Cancel get a commit even in a pool without auto-commit, so those of a Try need one too. */
    private final class CommitOfListeners implements TransactionSynchronization {
        @Override
        public void afterCompletion(int status) {
            DataSource database = fence.database.source();
            if (status == STATUS_COMMITTED && BoundConnections.isHeldByJdbcManager(database)) {
                var unused = ListenerCommits.on(database, caller.holder().getConnection());
            }
        }
    }
}
