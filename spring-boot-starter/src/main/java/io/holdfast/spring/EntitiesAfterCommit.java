package io.holdfast.spring;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.hibernate.SessionEventListener;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.springframework.beans.BeanUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Refuses a listener that both has an effect through the coordinator and changes an entity in a JPA transaction that has ended. Spring accepts that save and never
 * flushes it, while the effect would remain. Thread-safe.
 */
final class EntitiesAfterCommit {

    private enum Effect {
        SAVE, REMOTE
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

    /** Called before a listener of an ended JPA transaction sends a message or begins a global transaction. */
    static void beforeRemoteEffect() {
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            if (StaleEntities.loadedBy(session).entrySet().stream()
                    .anyMatch(one -> hasLostChange(one.getKey(), one.getValue(), session))) {
                note(session, Effect.SAVE);
            }
            note(session, Effect.REMOTE);
        }
    }

    /** Called when a listener has returned. Its effect cannot be refused any more, but Spring logs the exception. */
    static void afterListener() {
        if (OpenSessions.ofThread().stream().anyMatch(session -> EFFECTS.get(session) == Effect.REMOTE)) {
            beforeRemoteEffect();
        }
    }

    /** Only simple values and collections count, because others may always look changed. A new transaction of the listener may have written it. */
    private static boolean hasLostChange(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        Object[] flushed = entry.getLoadedState();
        for (int i = 0; i < flushed.length; i++) {
            Object value = persister.getValue(entity, i);
            Type type = persister.getPropertyTypes()[i];
            if (value instanceof PersistentCollection<?> collection && collection.isDirty()
                    && new LoadedEntity(entity, persister, session).unsavedAttribute().isPresent()) {
                return true;
            }
            if (value != null && BeanUtils.isSimpleValueType(value.getClass()) && !type.isEqual(value, flushed[i])) {
                Object[] row = persister.getDatabaseSnapshot(entry.getId(), session);
                if (row != null && type.isEqual(row[i], flushed[i])) {
                    return true;
                }
            }
        }
        return false;
    }

    private static void note(SharedSessionContractImplementor session, Effect effect) {
        Effect earlier = EFFECTS.putIfAbsent(session, effect);
        if (earlier == null) {
            session.getEventListenerManager().addListener(new Reset(session));
        } else if (earlier != effect) {
            throw new IllegalStateException(
                    "a listener sends a message or begins a global transaction, and changes an entity"
                            + " after the end of its JPA transaction, which never writes that entity. Use"
                            + " @Transactional(propagation = REQUIRES_NEW) on the listener, or the phase BEFORE_COMMIT");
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
