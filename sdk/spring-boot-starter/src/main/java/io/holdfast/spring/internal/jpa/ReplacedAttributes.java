package io.holdfast.spring.internal.jpa;

import jakarta.persistence.OptimisticLockException;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;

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
            // An object that was put back lacks what the reload has found.
            if (!old.isReplaced() || !old.content().equals(AttributeContent.of(type, old.value(), session))) {
                throw new OptimisticLockException("this code has changed " + old.persister().getEntityName() + "."
                        + old.persister().getPropertyNames()[old.index()] + " through a reference obtained before "
                        + cause + " reloaded the entity. Read the attribute again after the reload");
            }
        }
    }
}
