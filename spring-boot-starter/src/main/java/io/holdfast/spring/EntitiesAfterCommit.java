package io.holdfast.spring;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Refuses a listener that both sends a message and saves an entity in a JPA transaction that has ended. Spring accepts that save and never
 * flushes it, while the message would be delivered. Thread-safe.
 */
final class EntitiesAfterCommit {

    private enum Effect {
        SAVE, MESSAGE
    }

    /** The first effect since the last transaction of a session. */
    private static final Map<Object, Effect> EFFECTS = Collections.synchronizedMap(new WeakHashMap<>());

    private EntitiesAfterCommit() {
    }

    static void onWrite(SharedSessionContractImplementor session) {
        if (!session.isTransactionInProgress() && TransactionSynchronizationManager.isActualTransactionActive()) {
            note(session, Effect.SAVE);
        }
    }

    /** Called before a listener of an ended JPA transaction sends a message. */
    static void sending() {
        for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof EntityManagerHolder holder
                    && holder.getEntityManager().getDelegate() instanceof Session session) {
                note(session.unwrap(SharedSessionContractImplementor.class), Effect.MESSAGE);
            }
        }
    }

    private static void note(SharedSessionContractImplementor session, Effect effect) {
        Effect earlier = EFFECTS.putIfAbsent(session, effect);
        if (earlier == null) {
            session.getEventListenerManager().addListener(new Reset(session));
        } else if (earlier != effect) {
            throw new IllegalStateException("a listener sends a message and saves an entity after the end of its JPA"
                    + " transaction, which never writes that entity. Use @Transactional(propagation = REQUIRES_NEW) on"
                    + " the listener, or the phase BEFORE_COMMIT");
        }
    }

    /** The session of a web request has further transactions. */
    @SuppressWarnings("serial") // a session with a listener is not serialized
    private record Reset(Object session) implements SessionEventListener {

        @Override
        public void transactionCompletion(boolean isCommitted) {
            EFFECTS.remove(session);
        }
    }
}
