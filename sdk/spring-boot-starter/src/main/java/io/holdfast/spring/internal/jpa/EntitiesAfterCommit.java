package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.propagation.CurrentScope;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Refuses a listener that both has an effect through the coordinator and changes an entity in a JPA transaction that has ended. Spring accepts that save and never
 * flushes it, while the effect would remain. Thread-safe.
 */
public final class EntitiesAfterCommit {

    private enum Effect {
        SAVE, REMOTE
    }

    /** The first effect since the last transaction of a session. */
    private static final Map<Object, Effect> EFFECTS = Collections.synchronizedMap(new WeakHashMap<>());

    private EntitiesAfterCommit() {
    }

    public static void onWrite(SharedSessionContractImplementor session) {
        if (!session.isTransactionInProgress() && TransactionSynchronizationManager.isActualTransactionActive()) {
            if (CurrentScope.isActive() && !CurrentScope.isInBody()) {
                throw new IllegalStateException(
                        "a listener of a branch saves an entity after its JPA transaction has ended, so the entity"
                                + " is never written. Use the BEFORE_COMMIT phase, or @Transactional(propagation ="
                                + " REQUIRES_NEW)");
            }
            note(session, Effect.SAVE);
        }
    }

    /** Called before a listener of an ended JPA transaction sends a message or begins a global transaction. */
    public static void beforeRemoteEffect() {
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            if (StaleEntities.loadedBy(session).entrySet().stream()
                    .anyMatch(one -> ChangedByCommit.atEnd(one.getKey(), one.getValue(), session).unwrittenAttribute()
                            .isPresent())) {
                note(session, Effect.SAVE);
            }
            note(session, Effect.REMOTE);
        }
    }

    /** Called before such a listener calls a transactional caller. That saves only the entities which it merges. */
    public static void beforeNewTransaction() {
        OpenSessions.ofThread().forEach(session -> note(session, Effect.REMOTE));
    }

    /** What an earlier listener has lost is no reason to lose the message or Saga of the next one too. */
    public static void beforeListener() {
        OpenSessions.ofThread().forEach(session -> EFFECTS.remove(session, Effect.SAVE));
        ChangedByCommit.recordAgain();
    }

    /** Called when a listener has returned. Its effect cannot be refused any more, but Spring logs the exception. */
    public static void afterListener() {
        if (OpenSessions.ofThread().stream().anyMatch(session -> EFFECTS.get(session) == Effect.REMOTE)) {
            beforeRemoteEffect();
        }
    }

    private static void note(SharedSessionContractImplementor session, Effect effect) {
        Effect earlier = EFFECTS.putIfAbsent(session, effect);
        if (earlier == null) {
            session.getEventListenerManager().addListener(new Reset(session));
        } else if (earlier != effect) {
            throw new IllegalStateException(
                    "a listener that sends a message or begins a global transaction changes an entity after its JPA"
                            + " transaction has ended, so the entity is never written. Use"
                            + " @Transactional(propagation = REQUIRES_NEW) on the listener, or send a message in the"
                            + " BEFORE_COMMIT phase");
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
