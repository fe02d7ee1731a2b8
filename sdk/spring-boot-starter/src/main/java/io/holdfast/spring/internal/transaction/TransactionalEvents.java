package io.holdfast.spring.internal.transaction;

import io.holdfast.client.Outcome;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.caller.BodyScope;
import io.holdfast.client.internal.caller.OutcomeCallback;
import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.client.internal.propagation.Scope;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.jpa.EntitiesWithoutTransaction;
import io.holdfast.spring.internal.listener.RunningListeners;
import io.holdfast.spring.internal.settings.Library;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Binds the transactional listeners of an event that a body publishes to its global transaction. Spring would skip them, run them at once, or
 * bind them to a read-only transaction of the body.
 */
public final class TransactionalEvents {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionalEvents.class);

    private TransactionalEvents() {
    }

    /** Returns false if the event is left to Spring. */
    public static <E extends ApplicationEvent> boolean defer(TransactionalApplicationListener<E> listener, E event) {
        return CurrentScope.isInBody() && !CurrentScope.isDecidedHere()
                && CurrentScope.register("a transactional listener of " + nameOf(event),
                        new Deferred<>(listener, event));
    }

    /**
     * Refuses an event of the application that is left to Spring where no transaction commits: in a joined request, between steps, or in an
     * operation that has opened none.
     *
     * @param hasFallback whether its listener also runs without a transaction
     */
    static void refuseSkipped(ApplicationEvent event, boolean hasFallback) {
        boolean hasTransaction = TransactionSynchronizationManager.isActualTransactionActive();
        if (ReachableCode.isLibrary(nameOf(event)) || CurrentScope.isDecidedHere() || hasFallback && !hasTransaction) {
            return;
        }
        String problem = "a transactional listener of " + nameOf(event) + " would never run";
        if (Scope.current() instanceof BodyScope body) {
            body.requireIndependence(problem
                    + ": another service decides this transaction. Publish the event in the Confirm or Cancel of a branch");
        }
        if (RecordedSteps.isBetweenSteps()) {
            throw RecordedSteps.refusal(problem + " between the steps of a workflow. Publish the event in a step");
        }
        if (!hasTransaction && ClientRuntime.operation() != null) {
            IllegalStateException refusal = new IllegalStateException(problem + ", because this operation has no"
                    + " database transaction. Publish the event in a @Transactional method, or set fallbackExecution"
                    + " on the listener");
            CurrentScope.checkAtEnd(() -> {
                throw refusal;
            });
            throw refusal;
        }
    }

    private static String nameOf(ApplicationEvent event) {
        return (event instanceof PayloadApplicationEvent<?> wrapper ? wrapper.getPayload() : event).getClass()
                .getName();
    }

    private record Deferred<E extends ApplicationEvent>(TransactionalApplicationListener<E> listener,
            E event) implements OutcomeCallback {

        @Override
        public void beforeDecision() {
            if (listener.getTransactionPhase() == TransactionPhase.BEFORE_COMMIT) {
                listener.processEvent(event);
            }
        }

        @Override
        public void afterOutcome(Outcome<?> outcome) {
            TransactionPhase phase = listener.getTransactionPhase();
            if (phase == TransactionPhase.AFTER_COMPLETION
                    || phase == TransactionPhase.AFTER_COMMIT && outcome instanceof Outcome.Confirmed
                    || phase == TransactionPhase.AFTER_ROLLBACK && outcome instanceof Outcome.Cancelled) {
                RunningListeners.afterOutcome(Library.HIBERNATE.isPresent()
                        ? () -> EntitiesWithoutTransaction.inListener(() -> listener.processEvent(event))
                        : () -> listener.processEvent(event));
            } else if (phase != TransactionPhase.BEFORE_COMMIT && outcome instanceof Outcome.Pending) {
                LOG.error("A listener of {} does not run, because the outcome of transaction {} is unknown",
                        nameOf(event), outcome.gid());
            }
        }
    }
}
