package io.holdfast.spring.internal.jpa;

import jakarta.persistence.OptimisticLockException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.hibernate.Hibernate;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BagType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * A refresh replaces the collections and embedded objects of an entity. This refuses a flush after a change to one of the former ones, which
 * Hibernate would ignore. Belongs to its session.
 */
final class ReplacedAttributes implements SessionEventListener {

    private static final long serialVersionUID = 1L;

    private final transient SharedSessionContractImplementor session;
    private final String cause;
    private final transient List<Attribute> attributes = new ArrayList<>();

    private record Attribute(Object entity, EntityPersister persister, int index, Object value, Object content) {

        @SuppressWarnings("ReferenceEquality") // this very instance
        boolean isReplaced() {
            return persister.getValue(entity, index) != value;
        }
    }

    /** @param cause what has made the refresh necessary, for the error message */
    ReplacedAttributes(SharedSessionContractImplementor session, String cause) {
        this.session = session;
        this.cause = cause;
    }

    /** Called before any refresh, which may cascade to this entity. */
    void note(Object entity, EntityPersister persister) {
        Object[] values = persister.getValues(entity);
        Type[] types = persister.getPropertyTypes();
        for (int i = 0; i < types.length; i++) {
            if (values[i] != null && !types[i].isEntityType()
                    && (types[i].isCollectionType() || types[i].isComponentType() || types[i].isMutable())) {
                attributes.add(new Attribute(entity, persister, i, values[i],
                        AttributeContent.of(types[i], values[i], session)));
            }
        }
    }

    /** Called after the refreshes. */
    void watch() {
        attributes.removeIf(attribute -> !attribute.isReplaced());
        if (!attributes.isEmpty()) {
            session.getEventListenerManager().addListener(this);
        }
    }

    @Override
    public void flushStart() {
        for (Attribute old : attributes) {
            Type type = old.persister().getPropertyTypes()[old.index()];
            if (type instanceof BagType bag
                    && session.getFactory().getMappingMetamodel().getCollectionDescriptor(bag.getRole()).isOneToMany()
                    && hasDuplicate(old.persister().getValue(old.entity(), old.index()))) {
                throw new OptimisticLockException(
                        "this code has added an element to " + bag.getRole() + " that " + cause
                                + " had already loaded into it. Add the element before you save it");
            }
            // An object that was put back lacks what the reload has found.
            if (!old.isReplaced() || !old.content().equals(AttributeContent.of(type, old.value(), session))) {
                throw new OptimisticLockException("this code has changed " + old.persister().getEntityName() + "."
                        + old.persister().getPropertyNames()[old.index()] + " through a reference obtained before "
                        + cause
                        + " reloaded the entity. Read the attribute again after the reload. In a branch, @Transactional on its method prevents the reload");
            }
        }
    }

    private static boolean hasDuplicate(@Nullable Object collection) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        return Hibernate.isInitialized(collection) && !EntityGraph.elementsOf(collection).stream().allMatch(seen::add);
    }
}
