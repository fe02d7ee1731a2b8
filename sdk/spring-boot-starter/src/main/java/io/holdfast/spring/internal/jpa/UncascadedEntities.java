package io.holdfast.spring.internal.jpa;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CascadingActions;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.proxy.HibernateProxy;
import org.jspecify.annotations.Nullable;

/** The new entities that a flush would insert by cascade, and run their callbacks, although the application may not have completed them. For one thread. */
public final class UncascadedEntities {
    public static final UncascadedEntities NONE = new UncascadedEntities(List.of());

    private final List<Referenced> entities;

    private record Referenced(Object value, SharedSessionContractImplementor session) {
        boolean isUncascaded() {
            return !(value instanceof HibernateProxy) && !session.getPersistenceContextInternal().isEntryFor(value)
                    && session.getFactory().getMappingMetamodel().findEntityDescriptor(value.getClass()) != null;
        }
    }

    private UncascadedEntities(List<Referenced> entities) {
        this.entities = entities;
    }

    /** @param maxEntities a larger session is skipped */
    public static UncascadedEntities ofThread(int maxEntities) {
        return new UncascadedEntities(find(maxEntities));
    }

    private static List<Referenced> find(int maxEntities) {
        List<Referenced> found = new ArrayList<>();
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            if (session.getPersistenceContextInternal().getNumberOfManagedEntities() <= maxEntities) {
                for (Map.Entry<Object, EntityEntry> one : session.getPersistenceContextInternal()
                        .reentrantSafeEntityEntries()) {
                    cascadedBy(one.getKey(), one.getValue().getPersister()).stream().filter(Objects::nonNull)
                            .map(value -> new Referenced(Objects.requireNonNull(value), session))
                            .filter(Referenced::isUncascaded)
                            .forEach(found::add);
                }
            }
        }
        return found;
    }

    private static List<@Nullable Object> cascadedBy(Object entity, EntityPersister persister) {
        List<@Nullable Object> values = new ArrayList<>();
        for (int i = 0; persister.hasCascades() && i < persister.getPropertyTypes().length; i++) {
            Object value = persister.getPropertyCascadeStyles()[i].doCascade(CascadingActions.PERSIST_ON_FLUSH)
                    ? persister.getValue(entity, i)
                    : null;
            if (value instanceof PersistentCollection<?> lazy && !lazy.wasInitialized()) {
                lazy.queuedAdditionIterator().forEachRemaining(values::add);
            } else {
                values.add(value);
                values.addAll(EntityGraph.elementsOf(value));
            }
        }
        return values;
    }

    public boolean exist() {
        return !entities.isEmpty();
    }

    /** Whether one of them is still waiting. A merge replaces it with a copy. */
    public boolean remain() {
        Set<Object> earlier = Collections.newSetFromMap(new IdentityHashMap<>());
        entities.forEach(one -> earlier.add(one.value()));
        return exist() && find(Integer.MAX_VALUE).stream().map(Referenced::value).anyMatch(earlier::contains);
    }
}
