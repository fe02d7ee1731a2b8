package io.holdfast.spring.internal.transaction;

import org.springframework.transaction.annotation.Isolation;
import io.holdfast.client.internal.caller.LocalTransaction.Ending;
import io.holdfast.spring.internal.jpa.StaleEntities;
import io.holdfast.spring.internal.jpa.TrySessions;
import io.holdfast.spring.internal.jdbc.SqlText;
import io.holdfast.spring.internal.jdbc.CallObserver;
import io.holdfast.fence.internal.SqlErrors;
import io.holdfast.fence.internal.TransactionalFence;
import io.holdfast.fence.BranchCall;
import io.holdfast.client.TransactionContext;
import io.holdfast.api.Operation;
import io.holdfast.spring.internal.settings.Library;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.client.internal.caller.LocalTransaction;
import org.springframework.transaction.support.SmartTransactionObject;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.TransactionDefinition;
import java.util.stream.Stream;
import java.util.Objects;
import java.util.Set;
import java.util.HashSet;
import java.util.List;
import java.sql.SQLException;
import org.slf4j.LoggerFactory;
import org.jspecify.annotations.Nullable;
/**
 * Runs one Try on the connection of its caller. The Try still has its own JPA and MyBatis sessions and its own callbacks before the commit,
 * so it sees no cached rows. Its commit takes effect with that of the caller, and its failure fails the caller. For the thread of the caller.
 */
@SuppressWarnings("serial") // never serialized
final class JoiningTransactions extends AbstractPlatformTransactionManager implements CallObserver {

    private final DatabaseTransaction caller;
    private final TransactionalFence fence;

    /** The words of the statements that may have changed rows. */
    private final Set<String> written = new HashSet<>();

    private @Nullable TrySessions sessions;
    private @Nullable EarlySnapshot snapshot;
    private @Nullable Throwable failure;
    private List<TransactionSynchronization> callbacks = List.of();
    private boolean hasStatements;

    JoiningTransactions(DatabaseTransaction caller, TransactionalFence fence) {
        this.caller = caller;
        this.fence = fence;
    }

    /** Returns the isolation level of the caller, if the Try can run in its transaction. */
    int admit(DeclaredTransaction operation, FenceIsolation isolation) throws Exception {
        if (failure != null) {
            // The writes of the failed attempt are still in the transaction.
            throw failure instanceof Exception first ? first : new IllegalStateException(failure);
        }
        if (operation.hasExternalCancel()) {
            throw new IllegalStateException("the Cancel of this branch uses an external system, but would be skipped if the"
                    + " caller's transaction rolled the Try back. Use the intent fence, or remove @Transactional from the caller");
        }
        int level = isolation.ofOpenTransaction(caller.holder().getConnection());
        int declared = operation.attributes().getIsolationLevel();
        int needed = declared == TransactionDefinition.ISOLATION_DEFAULT ? operation.calledIsolation().levelOn(level) : declared;
        if (needed != level && level != TransactionDefinition.ISOLATION_SERIALIZABLE) {
            throw new IllegalStateException("this Try runs in the transaction of its caller, which has another isolation"
                    + " level. Use @Transactional(isolation = Isolation." + Stream.of(Isolation.values())
                            .filter(one -> one.value() == needed).findFirst().orElseThrow() + ") on the caller");
        }
        snapshot = level == TransactionDefinition.ISOLATION_REPEATABLE_READ
                ? EarlySnapshot.ofCaller(JoiningTransactions::staleSnapshot)
                : null;
        return level;
    }

    static RuntimeException staleSnapshot() {
return new IllegalStateException("this Try runs a query after a lock or write, and would read the older snapshot of its"
+ " caller's transaction. Use @Transactional(isolation = Isolation.READ_COMMITTED) on the caller");
}

void failed(Throwable cause) {
        // The fence repeats its own insert after it has met the row of a duplicate.
        if (hasStatements || !(cause instanceof SQLException error && SqlErrors.isDuplicate(error))) {
            failure = cause;
            caller.enlist(new LocalTransaction.Member() {
                @Override
                public boolean preventsCommit() {
                    return true;
                }

                @Override
                public void verify() {
                    throw new IllegalStateException("the database transaction is rolled back, because a Try failed in it", cause);
                }

                @Override
                public void ended(Ending ending) {
                    // The rollback has removed its writes.
                }
            });
        }
    }

    /** The caller would otherwise read the old values, and write them back. */
    void refreshCaller() {
        if (Library.MYBATIS_SPRING.isPresent()) {
            MyBatisCaches.clearSessions();
        }
        if (Library.HIBERNATE.isPresent() && !written.isEmpty()) {
            StaleEntities.reloadTables(table -> written.contains("call") || written.contains(SqlText.tableName(table)));
        }
    }

    @Override
    public void beforeStatement(String sql) {
        hasStatements = true;
        if (SqlText.mayChangeData(sql)) {
            written.addAll(SqlText.words(sql));
        }
        if (snapshot != null) {
            snapshot.beforeStatement(sql);
        }
    }

    @Override
    public void requireNoFinding() {
        if (snapshot != null) {
            snapshot.requireNoFinding();
        }
    }

    @Override
    protected Object doGetTransaction() {
        return new SmartTransactionObject() {
            @Override
            public boolean isRollbackOnly() {
                return caller.status().isRollbackOnly();
            }
        };
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {
        sessions = Library.HIBERNATE.isPresent() ? TrySessions.open() : null;
    }

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
        if (sessions != null) {
            sessions.complete();
        }
        TransactionContext branch = TransactionContext.current();
        Completion completion = new Completion(new BranchCall(branch.gid(), branch.branch(), Operation.TRY));
        caller.enlist(completion);
        handOver(completion);
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {
        handOver(new Completion(null));
    }

    /** The remaining callbacks follow the real end of the transaction. */
    private void handOver(Completion completion) {
        callbacks = Objects.requireNonNull(ThreadResources.suspendSynchronizations()).stream()
                .<TransactionSynchronization>map(callback -> new Deferred(callback, completion)).toList();
        TransactionSynchronizationManager.initSynchronization();
    }

    @Override
    protected void doCleanupAfterCompletion(Object transaction) {
        if (sessions != null) {
            sessions.close();
        }
    }

    /** Called when the synchronizations of the caller are active again. */
    void registerCallbacks() {
        callbacks.forEach(TransactionSynchronizationManager::registerSynchronization);
        callbacks = List.of();
    }

    /** What becomes of the Try in the rest of the transaction. */
    private final class Completion implements LocalTransaction.Member {

        /** Null if it has failed or was rolled back. */
        private @Nullable BranchCall call;

        Completion(@Nullable BranchCall call) {
            this.call = call;
        }

        @Override
        public void verify() {
            SQLException cause = null;
            try {
                if (call != null && fence.hasRow(call, caller.holder().getConnection())) {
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
            if (ending == Ending.ROLLED_BACK) {
                call = null;
            }
        }
    }

    private record Deferred(TransactionSynchronization callback, Completion completion) implements TransactionSynchronization {

        @Override
        public int getOrder() {
            return callback.getOrder();
        }

        @Override
        public void afterCommit() {
            if (completion.call != null) {
                run(callback::afterCommit);
            }
        }

        @Override
        public void afterCompletion(int status) {
            run(() -> callback.afterCompletion(completion.call == null ? STATUS_ROLLED_BACK : status));
        }

        /** It is no part of a body that may still be running. */
        private static void run(Runnable code) {
            Object scope = CurrentScope.enter(null);
            try {
                code.run();
            } catch (RuntimeException e) {
                LoggerFactory.getLogger(JoiningTransactions.class).error("A callback of a Try failed after its transaction. It is not retried", e);
            } finally {
                CurrentScope.set(scope);
            }
        }
    }
}
