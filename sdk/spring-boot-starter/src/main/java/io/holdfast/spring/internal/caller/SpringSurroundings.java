package io.holdfast.spring.internal.caller;

import io.holdfast.client.TenantSource;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.participant.ListenerPhase;
import io.holdfast.spring.internal.analysis.LaterWrites;
import io.holdfast.spring.internal.jpa.EntitiesAfterCommit;
import io.holdfast.spring.internal.jpa.EntitiesInBody;
import io.holdfast.spring.internal.jpa.OpenSessions;
import io.holdfast.spring.internal.jpa.StaleEntities;
import io.holdfast.spring.internal.jpa.SuspendedSessions;
import io.holdfast.spring.internal.listener.RunningListeners;
import io.holdfast.spring.internal.listener.TransactionProgress;
import io.holdfast.spring.internal.settings.Library;
import io.holdfast.spring.internal.transaction.DynamicTransactions;
import io.holdfast.spring.internal.transaction.MyBatisCaches;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * What Spring binds to threads: the EntityManager of a web request, for example. A Try on the same thread must not see it, because it has a
 * database transaction of its own.
 */
public final class SpringSurroundings extends TenantSurroundings {

    private final LaterWrites callers;

    public SpringSurroundings(ObjectProvider<TenantSource> tenants, ConfigurableListableBeanFactory beans) {
        super(tenants);
        this.callers = new LaterWrites(beans);
    }

    @Override
    public <T extends @Nullable Object> T apart(Callable<T> work) throws Exception {
        Runnable resume = suspend();
        try {
            return work.call();
        } finally {
            resume.run();
        }
    }

    /** Returns the action that binds everything again. */
    private static Runnable suspend() {
        List<TransactionSynchronization> synchronizations = suspendSynchronizations();
        Map<Object, Object> resources = new LinkedHashMap<>();
        for (Object key : new ArrayList<>(TransactionSynchronizationManager.getResourceMap().keySet())) {
            resources.put(key, TransactionSynchronizationManager.unbindResource(key));
        }
        return () -> {
            resources.forEach(TransactionSynchronizationManager::bindResource);
            resumeSynchronizations(synchronizations);
        };
    }

    private static @Nullable List<TransactionSynchronization> suspendSynchronizations() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return null;
        }
        List<TransactionSynchronization> active = TransactionSynchronizationManager.getSynchronizations();
        active.forEach(TransactionSynchronization::suspend);
        TransactionSynchronizationManager.clearSynchronization();
        return active;
    }

    private static void resumeSynchronizations(@Nullable List<TransactionSynchronization> suspended) {
        if (suspended != null) {
            TransactionSynchronizationManager.initSynchronization();
            for (TransactionSynchronization one : suspended) {
                one.resume();
                TransactionSynchronizationManager.registerSynchronization(one);
            }
        }
    }

    /** With the propagation {@code NOT_SUPPORTED} or {@code SUPPORTS}, Spring keeps connections and sessions without a transaction. */
    @Override
    public <T> T around(Supplier<T> transaction) {
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            return TransactionProgress.isBetweenTransactions() ? afterCompletion(transaction) : transaction.get();
        }
        clearMapperCaches();
        List<TransactionSynchronization> synchronizations = suspendSynchronizations();
        try {
            return transaction.get();
        } finally {
            resumeSynchronizations(synchronizations);
        }
    }

    private static void clearMapperCaches() {
        if (Library.MYBATIS_SPRING.isPresent() && !TransactionSynchronizationManager.isActualTransactionActive()) {
            MyBatisCaches.clearSessions();
        }
    }

    /** Spring keeps the connection of a transaction bound until its last callback has returned. */
    private static <T> T afterCompletion(Supplier<T> transaction) {
        requireNoLostEntity();
        Runnable resume = suspend();
        TransactionSynchronizationManager.setActualTransactionActive(false);
        try {
            return transaction.get();
        } finally {
            TransactionSynchronizationManager.setActualTransactionActive(true);
            resume.run();
        }
    }

    private static void requireNoLostEntity() {
        if (Library.HIBERNATE.isPresent()) {
            EntitiesAfterCommit.beforeRemoteEffect();
        }
    }

    /** Also in a listener after a commit, because the session of a request outlives its transactions. */
    private static boolean mayHaveIdleSession() {
        return Library.HIBERNATE.isPresent() && (!TransactionSynchronizationManager.isActualTransactionActive()
                || TransactionProgress.isBetweenTransactions());
    }

    @Override
    public void beforeBody(@Nullable Object input) {
        if (Library.HIBERNATE.isPresent()) {
            EntitiesInBody.beforeBody(input, callers);
        }
    }

    /** An open transaction may hold locks that the branches wait for. */
    @Override
    public boolean writesWholeRows() {
        return (Library.JPA.isPresent() || Library.MYBATIS_SPRING.isPresent())
                && !TransactionSynchronizationManager.isActualTransactionActive();
    }

    @Override
    public boolean cachesRows() {
        return mayHaveIdleSession()
                && (StaleEntities.arePossible(TransactionSynchronizationManager.getResourceMap().values())
                        || StaleEntities.arePossible(SuspendedSessions.holders()));
    }

    @Override
    public void afterCancel() {
        if (mayHaveIdleSession()) {
            StaleEntities.discardChanges(TransactionSynchronizationManager.getResourceMap().values());
            // Their changes belong to transactions that continue.
            StaleEntities.reload(SuspendedSessions.holders());
        }
    }

    @Override
    public void afterBranches() {
        if (mayHaveIdleSession()) {
            StaleEntities.reload(TransactionSynchronizationManager.getResourceMap().values());
            StaleEntities.reload(SuspendedSessions.holders());
        }
    }

    @Override
    public void beforeIndependentWrites() {
        if (cachesRows() && StaleEntities.haveChanges(TransactionSynchronizationManager.getResourceMap().values())) {
            throw new IllegalStateException("this request has changed entities, which a transaction inside"
                    + " TransactionContext.independently would save even if the global transaction is cancelled."
                    + " Change them in a branch, or inside that block");
        }
        afterBranches();
    }

    @Override
    public void beforeWaiting() {
        clearMapperCaches();
        if (Library.HIBERNATE.isPresent() && !TransactionSynchronizationManager.isActualTransactionActive()) {
            OpenSessions.giveBackConnections(TransactionSynchronizationManager.getResourceMap().values());
        }
    }

    @Override
    public void requireNoDatabaseTransaction(String what) {
        if (DynamicTransactions.isOpen()) {
            throw new IllegalStateException(what + " while a @DSTransactional transaction is open: it would commit"
                    + " after the decision. Remove @DSTransactional from the calling method");
        }
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            if (TransactionProgress.isBetweenTransactions()) {
                requireNoLostEntity();
                return;
            }
            String name = TransactionSynchronizationManager.getCurrentTransactionName();
            throw new IllegalStateException(what + " while a database transaction is open"
                    + (name == null ? "" : " (" + name + ")") + ": it could still roll back after the decision."
                    + (ClientRuntime.operation() == null
                            ? " Remove @Transactional from that method, or set propagation = NOT_SUPPORTED"
                            : " Send a message, or use the intent fence for this branch. In a workflow, start() a"
                                    + " Saga and query its outcome"));
        }
    }

    @Override
    public ListenerPhase listenerPhase() {
        return RunningListeners.phase();
    }

}
