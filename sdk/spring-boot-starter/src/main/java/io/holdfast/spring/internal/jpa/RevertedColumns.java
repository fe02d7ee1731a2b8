package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.ClientRuntime;
import jakarta.persistence.OptimisticLockException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;

/**
 * Refuses to save the value that a column had before a refresh. Code that copies a form or DTO back into its entity assigns such values, and
 * Hibernate would have written nothing without the refresh. Thread-safe.
 */
public final class RevertedColumns {

    private record Change(int attribute, Object before, Object after) {}

    private static final WeakIdentityMap<List<Change>> CHANGES = new WeakIdentityMap<>();

    private RevertedColumns() {
    }

    public static void watch(EventListenerRegistry events) {
        events.prependListeners(EventType.FLUSH_ENTITY, event -> {
            // An operation reads the refreshed values.
            if (ClientRuntime.operation() == null) {
                requireNone(event.getEntity(), event.getEntityEntry(), event.getSession());
            }
        });
    }

    /** Called before an entity takes the values of its stored copy. */
    static void note(Object entity, EntityEntry entry, Object copy, SharedSessionContractImplementor session) {
        Type[] types = entry.getPersister().getPropertyTypes();
        List<Change> changes = new ArrayList<>();
        List<Change> earlier = Objects.requireNonNullElse(CHANGES.get(entity), List.of());
        BitSet changed = EntityState.changedByOthers(entry, copy, session);
        changed.stream().forEach(i -> {
            Object after = AttributeContent.of(types[i], entry.getPersister().getValue(copy, i), session);
            Stream.concat(Stream.of(AttributeContent.of(types[i], entry.getLoadedState()[i], session)),
                    earlier.stream().filter(change -> change.attribute() == i).map(Change::before)).distinct()
                    .forEach(before -> changes.add(new Change(i, before, after)));
        });
        if (!changes.isEmpty()) {
            earlier.stream().filter(change -> !changed.get(change.attribute())).forEach(changes::add);
            CHANGES.put(entity, changes);
        }
    }

    static void requireNone(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        List<Change> changes = CHANGES.get(entity);
        if (changes == null || !EntityState.isLoaded(entry)) {
            return;
        }
        EntityPersister persister = entry.getPersister();
        BitSet assigned = UnflushedChanges.ownAttributes(entity, entry, session);
        for (Change change : changes) {
            int i = change.attribute();
            Type type = persister.getPropertyTypes()[i];
            if (assigned.get(i)
                    && change.before().equals(AttributeContent.of(type, persister.getValue(entity, i), session))
                    && change.after().equals(AttributeContent.of(type, entry.getLoadedState()[i], session))) {
                throw new OptimisticLockException(entry.getEntityName() + "." + persister.getPropertyNames()[i]
                        + " has changed during a global transaction, and this code would restore its earlier value. Assign only the attributes that you change. To restore it on purpose, use an update query");
            }
        }
    }
}
