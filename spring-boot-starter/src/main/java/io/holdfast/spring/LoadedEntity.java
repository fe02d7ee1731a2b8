package io.holdfast.spring;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** An entity that no transaction will flush, with the content that it had at one time. For one thread. */
final class LoadedEntity {

    private final Object entity;
    private final EntityPersister persister;
    private final SharedSessionContractImplementor session;
    private final List<Object> original;

    LoadedEntity(PostLoadEvent event) {
        this(event.getEntity(), event.getPersister(), event.getSession());
    }

    private LoadedEntity(Object entity, EntityPersister persister, SharedSessionContractImplementor session) {
        this.entity = entity;
        this.persister = persister;
        this.session = session;
        original = IntStream.range(0, persister.getPropertyTypes().length).mapToObj(i -> content(entity, i)).toList();
    }

    /** The same entity with its present content. */
    LoadedEntity saved() {
        return new LoadedEntity(entity, persister, session);
    }

    /** A collection may be loaded later, and tells itself whether it has changed. */
    private Object content(Object owner, int attribute) {
        Type type = persister.getPropertyTypes()[attribute];
        return AttributeContent.of(type, type.isCollectionType() ? null : persister.getValue(owner, attribute),
                session);
    }

    /**
     * The name of an attribute that has changed, while the database still has the original.
     *
     * @param stored finds the row of an entity
     */
    Optional<String> lostAttribute(Function<Object, @Nullable Object> stored) {
        return IntStream.range(0, original.size()).filter(i -> isLost(i, stored))
                .mapToObj(i -> persister.getEntityName() + "." + persister.getPropertyNames()[i]).findFirst();
    }

    /** As {@link #lostAttribute(Function)}, in a new session, which connects only if something has changed. */
    Optional<String> lostAttribute() {
        try (Session other = session.getFactory().openSession()) {
            other.setCacheMode(CacheMode.IGNORE);
            return lostAttribute(changed -> Hibernate.unproxy(
                    other.find(persister.getMappedClass(), persister.getIdentifier(changed, session))));
        }
    }

    private boolean isLost(int attribute, Function<Object, @Nullable Object> rows) {
        Object value = persister.getValue(entity, attribute);
        if (value instanceof PersistentCollection<?> tracked && tracked.isDirty() && tracked.wasInitialized()
                && value instanceof Collection<?> items) {
            Object stored = rows.apply(entity);
            return stored != null && persister.getValue(stored, attribute) instanceof Collection<?> saved
                    && saved.size() != items.size();
        }
        Object stored = content(entity, attribute).equals(original.get(attribute)) ? null : rows.apply(entity);
        return stored != null && content(stored, attribute).equals(original.get(attribute));
    }
}
