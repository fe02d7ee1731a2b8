package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.caller.BodyChecks;
import io.holdfast.spring.internal.analysis.HeldObjects;
import io.holdfast.spring.internal.settings.CheckSwitches;
import jakarta.persistence.EntityManager;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.springframework.orm.jpa.EntityManagerHolder;

/**
 * Check T16 for a transactional caller below an after-commit listener. An entity from the event belongs to the session of the ended
 * transaction, so the caller's commit would confirm the branches without its changes. For the thread of the body.
 */
final class EntitiesOfEndedTransaction implements BodyChecks.Check {

    /** Suspended by the caller's transaction, and without one of their own. */
    static List<SharedSessionContractImplementor> sessions() {
        return SuspendedSessions.holders().stream().map(holder -> ((EntityManagerHolder) holder).getEntityManager())
                .filter(EntityManager::isOpen).map(EntityManager::getDelegate)
                .filter(SharedSessionContractImplementor.class::isInstance)
                .map(SharedSessionContractImplementor.class::cast)
                .filter(session -> !session.isTransactionInProgress()).toList();
    }

    /** A branch may save its payload in the Confirm. */
    @Override
    public void verify(List<Object> payloads) {
        for (SharedSessionContractImplementor ended : sessions()) {
            Map<Object, EntityEntry> entities = StaleEntities.loadedBy(ended);
            HeldObjects.inPayload(payloads).forEach(entities::remove);
            OpenSessions.ofThread().stream().filter(current -> current.getFactory().equals(ended.getFactory()))
                    .forEach(current -> entities
                            .forEach((entity, entry) -> requireMerged(entity, entry, ended, (EntityManager) current)));
        }
    }

    private static void requireMerged(Object entity, EntityEntry entry, SharedSessionContractImplementor ended,
            EntityManager current) {
        ChangedByCommit.atEnd(entity, entry, ended)
                .unwrittenAttribute(changed -> Hibernate.unproxy(
                        current.find(entry.getPersister().getMappedClass(), Objects.requireNonNull(entry.getId()))))
                .ifPresent(attribute -> {
                    throw new IllegalStateException("[holdfast " + EntitiesInBody.CODE + "] " + attribute
                            + " was changed in an entity of a transaction that has ended, so this one does not save it."
                            + " Load or merge the entity in this transaction. If other code saves it, set "
                            + CheckSwitches.SETTING
                            + "=" + EntitiesInBody.CODE);
                });
    }

    @Override
    public void afterIndependentBlock() {
        // A block has other sessions.
    }
}
