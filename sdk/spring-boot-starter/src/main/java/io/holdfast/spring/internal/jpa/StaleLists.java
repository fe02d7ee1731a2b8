package io.holdfast.spring.internal.jpa;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.Type;

/**
 * Refuses a change to a collection that a branch has changed too. Hibernate writes a list as a whole, from the elements that it has loaded,
 * and deletes only those as the orphans of a cleared collection.
 */
final class StaleLists {

    private StaleLists() {
    }

    /** @param stored the attributes of the entity as they are in the database now */
    @SuppressWarnings("ReferenceEquality") // the application may replace the list
    static void watch(Object entity, EntityEntry entry, Object[] stored, SharedSessionContractImplementor session,
            UnsavedChanges changes) {
        Type[] types = entry.getPersister().getPropertyTypes();
        for (int i = 0; i < types.length; i++) {
            if (types[i] instanceof CollectionType type && stored[i] instanceof Collection<?> now
                    && entry.getLoadedState()[i] instanceof PersistentCollection<?> loaded && loaded.wasInitialized()
                    && loaded instanceof Collection<?> present) {
                CollectionPersister persister = session.getFactory().getMappingMetamodel()
                        .getCollectionDescriptor(type.getRole());
                Collection<?> before = snapshotOf(loaded);
                int attribute = i;
                if (now instanceof List && !persister.isInverse()) {
                    if (before.size() != now.size() || countIn(now, before, type, session) < now.size()) {
                        changes.refuseFlushIf(type.getRole(), () -> loaded.isDirty()
                                || entry.getPersister().getValue(entity, attribute) != loaded);
                    }
                } else if (persister.hasOrphanDelete() && !before.isEmpty()
                        && countIn(now, before, type, session) < now.size()) {
                    changes.refuseFlushIf(type.getRole(),
                            () -> loaded.isDirty() && countIn(before, present, type, session) == 0);
                }
            }
        }
    }

    private static Collection<?> snapshotOf(PersistentCollection<?> loaded) {
        Object snapshot = loaded.getStoredSnapshot();
        return snapshot instanceof Map<?, ?> copies
                ? List.copyOf(copies.keySet())
                : snapshot instanceof Collection<?> elements ? elements : List.of();
    }

    private static long countIn(Collection<?> elements, Collection<?> others, CollectionType type,
            SharedSessionContractImplementor session) {
        Type element = type.getElementType(session.getFactory());
        return elements.stream()
                .filter(one -> others.stream().anyMatch(other -> element.isEqual(one, other, session.getFactory())))
                .count();
    }
}
