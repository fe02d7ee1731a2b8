package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.internal.routing.Routes;
import io.holdfast.fence.internal.routing.RoutingDataSource;
import javax.sql.DataSource;
import java.util.HashMap;
import java.util.Map;
import java.util.ArrayList;
import io.holdfast.spring.internal.jpa.BypassedEntities;
import org.springframework.transaction.annotation.Isolation;
import io.holdfast.client.internal.caller.LocalTransaction.Ending;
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
import java.util.List;
import java.sql.SQLException;
import org.slf4j.LoggerFactory;
import org.jspecify.annotations.Nullable;
/**
 * Runs one Try on the connection and in the ORM sessions of its caller. Its callbacks before the commit run when it returns. Its commit
 * takes effect with that of the caller, and its failure fails the caller. For the thread of the caller.
 */
@SuppressWarnings("serial") // never serialized
final class JoiningTransactions extends AbstractPlatformTransactionManager implements CallObserver {

    private final DatabaseTransaction caller;
    private final TransactionalFence fence;

    /** Spring unbinds them while the synchronizations of the caller are suspended. */
private final Map<Object, Object> mapperSessions = new HashMap<>();

    private @Nullable EarlySnapshot snapshot;
    private @Nullable Throwable failure;
    private final List<TransactionSynchronization> callbacks = new ArrayList<>();
    private boolean hasStatements;

/** The messages of a Try query it. */
private final String fenceTable;

    JoiningTransactions(DatabaseTransaction caller, TransactionalFence fence) throws SQLException {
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
        if (operation.hasExternalCancel()) {
            throw new IllegalStateException("the Cancel of this branch uses an external system, but would be skipped if the"
                    + " caller's transaction rolled the Try back. Use the intent fence, or remove @Transactional from the caller");
        }
        DataSource database = fence.database.source();
if (operation.hasAspects() && !(database instanceof RoutingDataSource) && Routes.mayRoute(database)) {
throw new IllegalStateException("an aspect of this Try may select another database of " + database.getClass().getName()
+ " than that of the caller's transaction. Exclude the participant from the aspect, use a pool or a bean of"
+ " AbstractRoutingDataSource, or remove @Transactional from the caller");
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
        TransactionSynchronizationManager.getResourceMap().forEach((key, resource) -> {
if (isOfMyBatis(resource)) {
mapperSessions.put(key, resource);
}
});
clearMapperCaches();
return level;
    }

    private static RuntimeException staleSnapshot() {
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

    private static boolean isOfMyBatis(Object value) {
return value.getClass().getName().startsWith("org.mybatis.");
}

private static void clearMapperCaches() {
if (Library.MYBATIS_SPRING.isPresent()) {
MyBatisCaches.clearSessions();
}
}

@Override
    public void beforeStatement(String sql) {
        hasStatements = true;
        if (Library.HIBERNATE.isPresent() && SqlText.mayChangeExistingRows(sql)) {
Set<String> words = SqlText.words(sql);
BypassedEntities.beforeUpdate(table -> words.contains("call") || words.contains(SqlText.tableName(table)), caller);
}
        if (snapshot != null && !sql.contains(fenceTable) && !sql.contains("information_schema.")) {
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
        mapperSessions.forEach(TransactionSynchronizationManager::bindResource);
}

/** A MyBatis session that the Try has opened passes to the caller. Its commit would publish uncommitted rows to the shared cache. */
@Override
protected void prepareForCommit(DefaultTransactionStatus status) {
caller.runQueued();
List<TransactionSynchronization> all = TransactionSynchronizationManager.getSynchronizations();
TransactionSynchronizationManager.clearSynchronization();
TransactionSynchronizationManager.initSynchronization();
all.stream().filter(JoiningTransactions::isOfMyBatis).forEach(callbacks::add);
all.stream().filter(callback -> !isOfMyBatis(callback)).forEach(TransactionSynchronizationManager::registerSynchronization);
}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
        caller.runQueued();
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
        Objects.requireNonNull(ThreadResources.suspendSynchronizations()).forEach(callback -> callbacks.add(new Deferred(callback, completion)));
        TransactionSynchronizationManager.initSynchronization();
    }

    @Override
    protected void doCleanupAfterCompletion(Object transaction) {
        clearMapperCaches();
mapperSessions.keySet().forEach(TransactionSynchronizationManager::unbindResourceIfPossible);
    }

    /** Called when the synchronizations of the caller are active again. */
    void registerCallbacks() {
        callbacks.forEach(TransactionSynchronizationManager::registerSynchronization);
        callbacks.clear();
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
