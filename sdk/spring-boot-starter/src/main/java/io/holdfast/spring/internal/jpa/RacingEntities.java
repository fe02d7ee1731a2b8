package io.holdfast.spring.internal.jpa;

import jakarta.persistence.EntityManager;
import jakarta.persistence.OptimisticLockException;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.springframework.util.ConcurrentReferenceHashMap;

/**
 * Protects the writes of branches from a session that could not be reloaded after them, for example because their Confirms are still running.
 * Before such a session updates a row, it locks the row and takes over the columns that it has not changed. Thread-safe.
 */
public final class RacingEntities {

    private static final Set<Object> SESSIONS = Collections
            .newSetFromMap(new ConcurrentReferenceHashMap<>(16, ConcurrentReferenceHashMap.ReferenceType.WEAK));

    private RacingEntities() {
    }

    public static void watch(EventListenerRegistry events) {
        events.prependListeners(EventType.FLUSH_ENTITY, event -> {
            SharedSessionContractImplementor session = event.getSession();
            if (SESSIONS.contains(session) && session.isTransactionInProgress()
                    && EntityState.isLoaded(event.getEntityEntry())
                    && EntityState.isChanged(event.getEntity(), event.getEntityEntry(), session)) {
                merge(event.getEntity(), event.getEntityEntry(), session);
            }
        });
    }

    /** @param resources what Spring has bound to the thread. Their sessions are guarded until they close */
    public static void guard(Collection<Object> resources) {
        sessions(resources).forEach(SESSIONS::add);
    }

    public static boolean guardsAny(Collection<Object> resources) {
        return sessions(resources).anyMatch(SESSIONS::contains);
    }

    private static Stream<Object> sessions(Collection<Object> resources) {
        return StaleEntities.sessions(resources).stream().map(EntityManager::getDelegate);
    }

    /** Hibernate itself refuses the update of a row that is deleted or has a newer version. */
    private static void merge(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        try (StoredCopies copies = new StoredCopies(session)) {
            Object copy = copies.latestOf(entry);
            if (copy != null && !EntityState.hasOtherVersion(entry, copy)
                    && !EntityState.merge(entity, entry, copy, session)) {
                throw new OptimisticLockException(entry.getEntityName() + " " + entry.getId()
                        + " has changed in the database since it was loaded, and saving it could erase the write of a"
                        + " branch. Load it again, and repeat the change");
            }
        }
    }
}
