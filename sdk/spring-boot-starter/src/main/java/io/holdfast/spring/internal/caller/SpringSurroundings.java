package io.holdfast.spring.internal.caller;

import io.holdfast.client.TenantSource;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.caller.LocalTransaction;
import io.holdfast.client.internal.message.CommitCheck;
import io.holdfast.client.internal.participant.ListenerPhase;
import io.holdfast.client.internal.participant.ListenerWork;
import io.holdfast.client.internal.payload.HiddenValues;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.fence.Fence;
import io.holdfast.fence.internal.CallerConnection;
import io.holdfast.spring.internal.analysis.LaterWrites;
import io.holdfast.spring.internal.check.GeneratedIdCheck;
import io.holdfast.spring.internal.jdbc.BodyWrites;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jpa.BypassedEntities;
import io.holdfast.spring.internal.jpa.DetachedEntities;
import io.holdfast.spring.internal.jpa.EntitiesInBody;
import io.holdfast.spring.internal.jpa.LateBranches;
import io.holdfast.spring.internal.jpa.OpenSessions;
import io.holdfast.spring.internal.jpa.RacingEntities;
import io.holdfast.spring.internal.jpa.RereadEntities;
import io.holdfast.spring.internal.jpa.StaleEntities;
import io.holdfast.spring.internal.jpa.SuspendedSessions;
import io.holdfast.spring.internal.listener.PendingConfirms;
import io.holdfast.spring.internal.listener.RunningListeners;
import io.holdfast.spring.internal.listener.TransactionProgress;
import io.holdfast.spring.internal.participant.ParticipantFences;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.Library;
import io.holdfast.spring.internal.transaction.DatabaseTransaction;
import io.holdfast.spring.internal.transaction.DynamicTransactions;
import io.holdfast.spring.internal.transaction.ListenerConnections;
import io.holdfast.spring.internal.transaction.ListenerSagas;
import io.holdfast.spring.internal.transaction.LocalTry;
import io.holdfast.spring.internal.transaction.LostListenerWork;
import io.holdfast.spring.internal.transaction.MyBatisCaches;
import io.holdfast.spring.internal.transaction.ThreadResources;
import io.holdfast.spring.internal.transaction.TransactionGuard;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.function.SingletonSupplier;

/**
 * What Spring binds to threads: the EntityManager of a web request, for example. A Try on the same thread must not see it, because it has
 * sessions of its own.
 */
public final class SpringSurroundings extends TenantSurroundings {

    private final LaterWrites callers;
    private final SingletonSupplier<ParticipantFences> fences;
    private final boolean checksWrites;
    private final boolean checksHiddenValues;
    private final Supplier<List<DataSource>> databases;

    public SpringSurroundings(ObjectProvider<TenantSource> tenants, ConfigurableListableBeanFactory beans) {
        super(tenants);
        this.databases = TransactionGuard.databasesOf(beans);
        this.callers = new LaterWrites(beans);
        this.fences = SingletonSupplier.of(() -> beans.getBean(ParticipantFences.class));
        this.checksWrites = CheckSwitches.isOn(beans, BodyWrites.CODE);
        this.checksHiddenValues = GeneratedIdCheck.checksHiddenValues(beans);
    }

    @Override
    public void verifyPayload(@Nullable Object input) {
        if (checksHiddenValues) {
            HiddenValues.requireNone(input);
        }
    }

    @Override
    public <T extends @Nullable Object> T runTry(Fence fence, Duration untilDeadline, Callable<T> work)
            throws Exception {
        if (Library.JDBC.isPresent() && TransactionSynchronizationManager.isActualTransactionActive()
                && !DynamicTransactions.isOpen()
                && (localTransaction() != null || TransactionSynchronizationManager.isCurrentTransactionReadOnly())) {
            return LocalTry.run(fence, untilDeadline, work);
        }
        requireNoDatabaseTransaction("it is called");
        if (Library.HIBERNATE.isPresent()) {
            RereadEntities.beforeTry();
        }
        return Library.JDBC.isPresent()
                ? ListenerConnections.withAnother(CallerConnection.databaseOf(fence),
                        () -> ThreadResources.without(work))
                : ThreadResources.without(work);
    }

    @Override
    public @Nullable LocalTransaction localTransaction() {
        return Library.JDBC.isPresent() && !DynamicTransactions.isOpen() ? DatabaseTransaction.current() : null;
    }

    @Override
    public CommitCheck commitCheck(ClientRuntime client) {
        return fences.obtain().commitCheck(client);
    }

    @Override
    public void outsideLocalTransaction(Runnable code) {
        if (localTransaction() instanceof DatabaseTransaction open) {
            open.runSuspended(code);
        } else {
            code.run();
        }
    }

    /** With the propagation {@code NOT_SUPPORTED} or {@code SUPPORTS}, Spring keeps connections and sessions without a transaction. */
    @Override
    public <T> T around(Supplier<T> transaction) {
        if (isBetweenTransactions()) {
            return afterCompletion(transaction);
        }
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            return transaction.get();
        }
        clearMapperCaches();
        return Library.MYBATIS_SPRING.isPresent() && TransactionSynchronizationManager.isSynchronizationActive()
                ? ListenerConnections.besideOpenSessions(() -> withoutSynchronizations(transaction))
                : withoutSynchronizations(transaction);
    }

    private static <T> T withoutSynchronizations(Supplier<T> transaction) {
        List<TransactionSynchronization> synchronizations = ThreadResources.suspendSynchronizations();
        try {
            return transaction.get();
        } finally {
            ThreadResources.resumeSynchronizations(synchronizations);
        }
    }

    /** Spring clears its flag when a listener has called a transactional method, although the ended transaction is still bound. */
    private static boolean isBetweenTransactions() {
        return (TransactionSynchronizationManager.isActualTransactionActive()
                || Library.JDBC.isPresent() && BoundConnections.isHeldByManager())
                && TransactionProgress.isBetweenTransactions();
    }

    private static void clearMapperCaches() {
        if (Library.MYBATIS_SPRING.isPresent() && !TransactionSynchronizationManager.isActualTransactionActive()) {
            MyBatisCaches.outdateSessions();
        }
    }

    /** Spring keeps the connection of a transaction bound until its last callback has returned. */
    private static <T> T afterCompletion(Supplier<T> transaction) {
        LostListenerWork.refuse();
        boolean wasActive = TransactionSynchronizationManager.isActualTransactionActive();
        Runnable resume = Library.JDBC.isPresent() ? ListenerConnections.suspend() : ThreadResources.suspend();
        TransactionSynchronizationManager.setActualTransactionActive(false);
        try {
            return transaction.get();
        } finally {
            TransactionSynchronizationManager.setActualTransactionActive(wasActive);
            resume.run();
        }
    }

    /** Also in a listener after a commit, because the session of a request outlives its transactions. */
    private static boolean mayHaveIdleSession() {
        return Library.HIBERNATE.isPresent() && (!TransactionSynchronizationManager.isActualTransactionActive()
                || TransactionProgress.isBetweenTransactions());
    }

    @Override
    public void beforeBody(@Nullable Object input) {
        if (checksWrites && localTransaction() instanceof DatabaseTransaction open) {
            open.checkOtherConnections(databases);
        }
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
    public void afterCancel(String gid) {
        if (mayHaveIdleSession()) {
            StaleEntities.discardChanges(TransactionSynchronizationManager.getResourceMap().values(), gid);
            // Their changes belong to transactions that continue.
            StaleEntities.reload(SuspendedSessions.holders(), gid);
        }
    }

    @Override
    public void afterConfirms() {
        if (Library.HIBERNATE.isPresent()) {
            if (mayHaveIdleSession()) {
                DetachedEntities.acceptMerged();
            }
            guardOpenSessions();
        }
    }

    @Override
    public void afterBranches(String gid) {
        LocalTransaction open = Library.HIBERNATE.isPresent() && !CurrentScope.isActive() ? localTransaction() : null;
        if (open != null) {
            BypassedEntities.beforeUpdate(table -> true, false, open);
        }
        if (mayHaveIdleSession()) {
            StaleEntities.reload(TransactionSynchronizationManager.getResourceMap().values(), gid);
            StaleEntities.reload(SuspendedSessions.holders(), gid);
        } else if (Library.HIBERNATE.isPresent() && !CurrentScope.isActive()) {
            guardOpenSessions();
        }
    }

    private static void guardOpenSessions() {
        RacingEntities.guard(TransactionSynchronizationManager.getResourceMap().values());
        RacingEntities.guard(SuspendedSessions.holders());
    }

    @Override
    public void besideBranches() {
        if (Library.HIBERNATE.isPresent()) {
            guardOpenSessions();
            LateBranches.markThread();
            PendingConfirms.markLate();
        }
    }

    @Override
    public void beforeIndependentWrites() {
        if (cachesRows() && StaleEntities.haveChanges(TransactionSynchronizationManager.getResourceMap().values())) {
            throw new IllegalStateException("this request has changed entities, which a transaction inside"
                    + " TransactionContext.independently would save even if the global transaction is cancelled."
                    + " Change them in a branch, or inside that block");
        }
        afterBranches(CurrentScope.isActive() ? TransactionContext.current().gid() : "");
    }

    @Override
    public void beforeWaiting() {
        clearMapperCaches();
        if (Library.HIBERNATE.isPresent() && !TransactionSynchronizationManager.isActualTransactionActive()) {
            OpenSessions.giveBackConnections(TransactionSynchronizationManager.getResourceMap().values());
        }
    }

    /** A refusal would only be logged there. */
    @Override
    public ListenerWork settleListenerWork() {
        if (!Library.JDBC.isPresent() || CurrentScope.isInBody()
                || DynamicTransactions.isOpen()
                || listenerPhase() == ListenerPhase.NONE) {
            return ListenerWork.NONE;
        }
        if (CurrentScope.isActive()) {
            return ListenerSagas.belowOperation(fences.obtain().databaseOfMarkers());
        }
        if (isBetweenTransactions()) {
            return ListenerSagas.outsideMethod(fences.obtain().databaseOfMarkers());
        }
        return TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive()
                        ? ListenerSagas.inMethod(fences.obtain().databaseOfMarkers())
                        : ListenerWork.NONE;
    }

    @Override
    public <T> T awaitLocalBranches(Supplier<T> waiting, Supplier<T> withoutWaiting) {
        return Library.JDBC.isPresent() ? ListenerConnections.whileWaiting(waiting, withoutWaiting) : waiting.get();
    }

    @Override
    public void requireNoDatabaseTransaction(String what) {
        if (DynamicTransactions.isOpen()) {
            throw new IllegalStateException(what + " while a @DSTransactional transaction is open: it would commit"
                    + " after the decision. Remove @DSTransactional from the calling method");
        }
        if (isBetweenTransactions()) {
            LostListenerWork.refuse();
        } else if (TransactionSynchronizationManager.isActualTransactionActive()) {
            String name = TransactionSynchronizationManager.getCurrentTransactionName();
            if (ClientRuntime.operation() == null
                    && TransactionProgress.ofCurrentThread() == TransactionProgress.COMPLETED) {
                throw new IllegalStateException(what + " while a database transaction is open"
                        + (name == null ? "" : " (" + name + ")")
                        + " below an after-commit listener. For a Saga, use start() outside any NESTED scope."
                        + " For a TCC, use @Transactional(propagation = REQUIRES_NEW)");
            }
            throw new IllegalStateException(what + " while a database transaction is open"
                    + (name == null ? "" : " (" + name + ")") + ": it could still roll back after the decision."
                    + (ClientRuntime.operation() == null
                            ? " Only a TCC that is run in a read-write JDBC or JPA transaction can follow its commit. Send a message instead of a Saga."
                                    + " Otherwise call it outside that @Transactional method"
                            : " Send a message, or use the intent fence for this branch. In a workflow, start() a"
                                    + " Saga and query its outcome"));
        }
    }

    @Override
    public void beforeSagaOfOperation() {
        if (isBetweenTransactions()) {
            LostListenerWork.refuse();
        }
    }

    @Override
    public ListenerPhase listenerPhase() {
        return RunningListeners.phase();
    }

}
