package io.holdfast.spring.internal.jpa;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a change to a collection that a branch has changed too. Hibernate writes a list or a replaced collection as a whole, from the elements that it has loaded,
 * and deletes only those as the orphans of a cleared collection. It writes a map by key.
 */
final class StaleLists {

    private StaleLists() {
    }

    /** @param stored the attributes of the entity as they are in the database now */
    static void watch(Object entity, EntityEntry entry, Object[] stored, SharedSessionContractImplementor session,
            UnsavedChanges changes) {
        find(entity, entry, stored, session, attribute -> true, changes::refuseFlushIf);
    }

    /** Whether a flush of the entity would now erase what another writer has changed in one of its collections. */
    static boolean wouldOverwrite(Object entity, EntityEntry entry, Object[] stored,
            SharedSessionContractImplementor session) {
        List<BooleanSupplier> conflicts = new ArrayList<>(0);
        find(entity, entry, stored, session,
                i -> isReplaced(entity, entry, i)
                        || EntityState.isChanged((PersistentCollection<?>) entry.getLoadedState()[i],
                                entry.getPersister().getPropertyTypes()[i], session),
                (role, conflict) -> conflicts.add(conflict));
        return conflicts.stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    @SuppressWarnings("ReferenceEquality") // the application may replace the collection with an equal one
    static boolean isReplaced(Object entity, EntityEntry entry, int attribute) {
        return entry.getPersister().getValue(entity, attribute) != entry.getLoadedState()[attribute];
    }

    /**
     * @param isOfInterest selects among the loaded collections, because each costs a query
     * @param stale gets the role of a collection that has changed in the database, and whether a flush would overwrite that
     */
    private static void find(Object entity, EntityEntry entry, Object[] stored,
            SharedSessionContractImplementor session,
            IntPredicate isOfInterest, BiConsumer<String, BooleanSupplier> stale) {
        Type[] types = entry.getPersister().getPropertyTypes();
        for (int i = 0; i < types.length; i++) {
            if (entry.getLoadedState()[i] instanceof PersistentCollection<?> loaded && awaitsInsert(loaded, session)) {
                continue;
            }
            if (types[i] instanceof CollectionType type && stored[i] instanceof Map<?, ?> now
                    && entry.getLoadedState()[i] instanceof PersistentCollection<?> loaded && loaded.wasInitialized()
                    && isOfInterest.test(i)) {
                Set<Object> byOthers = changedKeys(type, loaded.getStoredSnapshot(), now, session);
                int attribute = i;
                if (!byOthers.isEmpty() && !persisterOf(type, session).isInverse()) {
                    stale.accept(type.getRole(), () -> isReplaced(entity, entry, attribute)
                            || !Collections.disjoint(byOthers,
                                    changedKeys(type, loaded.getStoredSnapshot(), loaded, session)));
                }
            } else if (types[i] instanceof CollectionType type && stored[i] instanceof Collection<?> now
                    && entry.getLoadedState()[i] instanceof PersistentCollection<?> loaded && loaded.wasInitialized()
                    && loaded instanceof Collection<?> present && isOfInterest.test(i)) {
                CollectionPersister persister = persisterOf(type, session);
                Collection<?> before = snapshotOf(loaded);
                int attribute = i;
                if (!persister.isInverse()
                        && (before.size() != now.size() || countIn(now, before, type, session) < now.size())) {
                    stale.accept(type.getRole(),
                            () -> now instanceof List && loaded.isDirty() || isReplaced(entity, entry, attribute));
                }
                if (persister.hasOrphanDelete() && !before.isEmpty()
                        && countIn(now, before, type, session) < now.size()) {
                    stale.accept(type.getRole(),
                            () -> loaded.isDirty() && countIn(before, present, type, session) == 0);
                }
            }
        }
    }

    /** An entity with an identity column is inserted before its collections. */
    static boolean awaitsInsert(PersistentCollection<?> collection, SharedSessionContractImplementor session) {
        CollectionEntry entry = session.getPersistenceContextInternal().getCollectionEntry(collection);
        return entry != null && entry.getLoadedPersister() == null;
    }

    private static CollectionPersister persisterOf(CollectionType type, SharedSessionContractImplementor session) {
        return session.getFactory().getMappingMetamodel().getCollectionDescriptor(type.getRole());
    }

    /** The keys whose entries differ between two maps. */
    private static Set<Object> changedKeys(CollectionType type, @Nullable Object before, Object after,
            SharedSessionContractImplementor session) {
        Type element = type.getElementType(session.getFactory());
        Map<?, ?> one = before instanceof Map<?, ?> map ? map : Map.of();
        Map<?, ?> other = (Map<?, ?>) after;
        return Stream.<Object>concat(one.keySet().stream(), other.keySet().stream())
                .filter(key -> !AttributeContent.of(element, one.get(key), session)
                        .equals(AttributeContent.of(element, other.get(key), session)))
                .collect(Collectors.toSet());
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
                .filter(one -> others.stream()
                        .anyMatch(other -> element.isEqual(one, other, session.getFactory())
                                || !element.isEntityType() && AttributeContent.of(element, one, session)
                                        .equals(AttributeContent.of(element, other, session))))
                .count();
    }
}
