package io.holdfast.spring.internal.jpa;

import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.Hibernate;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BagType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** What a refresh would take from an entity because the database does not store it: exact values, the transient fields of embedded objects, and the order of its lists. For one thread. */
final class KeptDetails {
    private final Object entity;
    private final EntityPersister persister;
    private final SharedSessionContractImplementor session;
    private final @Nullable Object[] before;

    /** Called before a refresh that may reach the entity. */
    KeptDetails(Object entity, EntityPersister persister, SharedSessionContractImplementor session) {
        this.entity = entity;
        this.persister = persister;
        this.session = session;
        before = persister.getValues(entity);
    }

    void restore() {
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
        for (int i = 0; entry != null && EntityState.isLoaded(entry) && i < before.length; i++) {
            Object now = persister.getValue(entity, i);
            Type type = persister.getPropertyTypes()[i];
            if (StoredValues.isLessExact(before[i], now) || type.isComponentType() && EntityState.isPlain(type)
                    && AttributeContent.of(type, before[i], session).equals(AttributeContent.of(type, now, session))) {
                @Nullable
                Object[] loaded = entry.getLoadedState();
                persister.setValue(entity, i, before[i]);
                loaded[i] = type.deepCopy(before[i], session.getFactory());
            } else if (type instanceof BagType bag
                    && !session.getFactory().getMappingMetamodel().getCollectionDescriptor(bag.getRole()).hasOrdering()
                    && before[i] instanceof List<?> old && Hibernate.isInitialized(old)
                    && now instanceof List<?> list) {
                restoreOrder(old, list);
            }
        }
    }

    /** A list whose known elements are in the same order keeps the place that the database has given to a new one. */
    private static void restoreOrder(List<?> old, List<?> list) {
        Map<Object, Integer> places = new IdentityHashMap<>();
        old.forEach(element -> places.putIfAbsent(element, places.size()));
        List<Integer> known = list.stream().filter(places::containsKey).map(element -> places.getOrDefault(element, 0))
                .toList();

        if (!known.equals(known.stream().sorted().toList()) && list instanceof PersistentCollection<?> managed
                && !managed.isDirty()) {
            list.sort(Comparator.comparingInt(element -> places.getOrDefault(element, Integer.MAX_VALUE)));
            managed.clearDirty();
        }
    }
}
