package io.holdfast.spring.internal.jpa;

import io.holdfast.spring.internal.jdbc.OperationWatch;
import java.util.IdentityHashMap;
import java.util.Map;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Fails an operation whose fence opens no transaction if JPA drops its changes: those to a detached entity, and those in a read-only
 * transaction. Under a fence with a transaction the same code would have saved them.
 */
public final class EntitiesWithoutTransaction {

    public static final OperationWatch<Map<Object, LoadedEntity>> OF_OPERATION = new OperationWatch<>(
            IdentityHashMap::new,
            EntitiesWithoutTransaction::requireSaved);

    private EntitiesWithoutTransaction() {
    }

    /** Runs a listener of a global transaction, which finds the entities of its web request without loading them. */
    public static void inListener(Runnable listener) {
        OF_OPERATION.run(() -> {
            for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
                StaleEntities.loadedBy(session)
                        .forEach((entity, entry) -> watch(entity, entry.getPersister(), session));
            }
            listener.run();
        });
    }

    private static void requireSaved(Map<Object, LoadedEntity> loaded) {
        loaded.values().stream().flatMap(entity -> entity.lostAttribute().stream()).findFirst().ifPresent(attribute -> {
            throw refusal(attribute + " was changed and not saved");
        });
    }

    private static IllegalStateException refusal(String problem) {
        return new IllegalStateException(problem + ". Holdfast opens no database transaction for this branch or"
                + " listener: add @Transactional, without readOnly, to the operation or to a method that loads and"
                + " changes the entity. A listener also needs propagation = REQUIRES_NEW");
    }

    public static boolean isFlushed() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    /** An entity of a writing transaction is watched from its commit. */
    public static void watch(Object entity, EntityPersister persister, SharedSessionContractImplementor session) {
        Map<Object, LoadedEntity> loaded = OF_OPERATION.current();
        if (loaded == null || loaded.size() >= LoadedEntity.MAX_WATCHED) {
            return;
        }
        Runnable note = () -> loaded.put(entity, new LoadedEntity(entity, persister, session));
        if (!isFlushed()) {
            note.run();
        } else if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    note.run();
                }
            });
        }
    }

    public static void onWrite(Object entity) {
        Map<Object, LoadedEntity> loaded = OF_OPERATION.current();
        if (loaded == null) {
            return;
        }
        // A session that the application manages itself has no transaction of Spring.
        if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            throw refusal("an entity is written in a read-only transaction, which is never flushed");
        }
        // Another writer may restore the original value later, so the row would not tell that it was saved.
        loaded.computeIfPresent(entity, (same, before) -> before.saved());
    }
}
