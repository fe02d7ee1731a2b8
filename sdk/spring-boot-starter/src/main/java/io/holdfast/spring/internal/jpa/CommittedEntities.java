package io.holdfast.spring.internal.jpa;

import jakarta.persistence.OptimisticLockException;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.Map;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * The entities of a transactional caller as it has committed them. A listener that merges one from its event would copy every attribute, and
 * so erase a Confirm that has run since. Thread-safe.
 */
public final class CommittedEntities {

    /** @param changed the attributes that listeners have changed. They stay so, even if one restores the committed value */
    private record Committed(@Nullable Object[] values, BitSet changed) {}

    private final Map<Object, Committed> entities = new IdentityHashMap<>();

    private CommittedEntities() {
    }

    /** Hibernate itself refuses to merge a stale entity that has a version. */
    public static CommittedEntities ofThread() {
        CommittedEntities committed = new CommittedEntities();
        OpenSessions.ofThread().forEach(session -> StaleEntities.loadedBy(session).forEach((entity, entry) -> {
            if (!entry.getPersister().isVersioned()) {
                committed.entities.put(entity, new Committed(entry.getLoadedState().clone(), new BitSet()));
            }
        }));
        return committed;
    }

    /** Called on the thread of the caller when it has refreshed its entities, which is no change of a listener. */
    public synchronized void afterRefresh() {
        ofThread().entities.forEach((entity, refreshed) -> entities.computeIfPresent(entity,
                (same, committed) -> new Committed(refreshed.values(), committed.changed())));
    }

    /**
     * Restores the stored attributes of the result of a merge that no listener has changed in the original.
     *
     * @throws OptimisticLockException if an attribute has changed in both
     */
    synchronized void afterMerge(Object original, Object managed, SharedSessionContractImplementor session) {
        Committed committed = entities.get(original);
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(managed);
        if (committed == null || entry == null || !EntityState.isLoaded(entry)
                || session.getPersistenceContextInternal().isEntryFor(original)) {
            return;
        }
        EntityPersister persister = entry.getPersister();
        Type[] types = persister.getPropertyTypes();
        for (int i = 0; i < types.length; i++) {
            if (types[i].isCollectionType() || persister.getPropertyLaziness()[i] || committed.changed().get(i)) {
                continue;
            }
            Object value = persister.getValue(original, i);
            Object stored = entry.getLoadedState()[i];
            if (EntityState.hasSameContent(types[i], committed.values()[i], value, session)) {
                if (!EntityState.hasSameContent(types[i], stored, value, session)) {
                    persister.setValue(managed, i, types[i].deepCopy(stored, session.getFactory()));
                }
            } else if (EntityState.isConflict(types[i], committed.values()[i], value, stored, session)) {
                throw RacingEntities.conflict(entry);
            } else {
                committed.changed().set(i);
            }
        }
    }
}
