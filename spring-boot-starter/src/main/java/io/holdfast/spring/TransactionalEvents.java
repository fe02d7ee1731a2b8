package io.holdfast.spring;

import io.holdfast.client.CurrentScope;
import io.holdfast.client.Outcome;
import io.holdfast.client.OutcomeCallback;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotationAwareOrderComparator;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalApplicationListenerMethodAdapter;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Binds the {@code @TransactionalEventListener}s of an event that a body publishes to its global transaction. Spring would skip them, because a
 * body has no database transaction.
 */
final class TransactionalEvents implements ApplicationListener<ApplicationEvent> {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionalEvents.class);

    private final ApplicationContext context;

    TransactionalEvents(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (CurrentScope.isInBody() && !TransactionSynchronizationManager.isActualTransactionActive()
                && context instanceof AbstractApplicationContext listeners) {
            List.copyOf(listeners.getApplicationListeners()).stream()
                    .filter(TransactionalApplicationListenerMethodAdapter.class::isInstance)
                    .map(TransactionalApplicationListenerMethodAdapter.class::cast)
                    .filter(listener -> isSkipped(listener, event)).sorted(AnnotationAwareOrderComparator.INSTANCE)
                    .forEach(listener -> CurrentScope.register("the listener " + listener.getListenerId(),
                            new Deferred(listener, event)));
        }
    }

    /** With {@code fallbackExecution}, Spring calls the listener at once. */
    private static boolean isSkipped(TransactionalApplicationListenerMethodAdapter listener, ApplicationEvent event) {
        return listener.supportsEventType(ResolvableType.forInstance(event))
                && Boolean.FALSE.equals(new DirectFieldAccessor(listener).getPropertyValue("defaultExecution"));
    }

    private record Deferred(TransactionalApplicationListenerMethodAdapter listener,
            ApplicationEvent event) implements OutcomeCallback {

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
                listener.processEvent(event);
            } else if (phase != TransactionPhase.BEFORE_COMMIT && outcome instanceof Outcome.Pending) {
                LOG.error("The listener {} does not run, because the outcome of transaction {} is unknown",
                        listener.getListenerId(), outcome.gid());
            }
        }
    }
}
