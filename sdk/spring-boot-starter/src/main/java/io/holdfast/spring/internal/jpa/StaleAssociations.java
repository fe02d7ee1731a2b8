package io.holdfast.spring.internal.jpa;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.Type;

/** Tells an association that another writer has changed from a collection that the application has loaded or maintained only in part. */
final class StaleAssociations {

    private enum State {
        CURRENT, PARTIAL, STALE
    }

    private final Object entity;
    private final Object copy;
    private final EntityPersister persister;
    private final SharedSessionContractImplementor session;
    private final List<State> states;

    /** @param copy the entity as it is stored */
    StaleAssociations(Object entity, Object copy, EntityPersister persister, SharedSessionContractImplementor session) {
        this.entity = entity;
        this.copy = copy;
        this.persister = persister;
        this.session = session;
        states = IntStream.range(0, persister.getPropertyTypes().length).mapToObj(this::stateOf).toList();
    }

    boolean exist() {
        return states.contains(State.STALE);
    }

    /** Whether a refresh would add elements that the application has left out. */
    boolean haveGaps() {
        return states.contains(State.PARTIAL);
    }

    private State stateOf(int attribute) {
        Type type = persister.getPropertyTypes()[attribute];
        if (EntityState.isPlain(type) || EntityState.hasSameAttribute(entity, copy, persister, attribute, session)) {
            return State.CURRENT;
        }
        return type instanceof CollectionType collection && isPartial(collection, attribute)
                ? State.PARTIAL
                : State.STALE;
    }

    /** A fetch join may have filtered it. The inverse side also lacks the elements that the application has only saved. */
    private boolean isPartial(CollectionType type, int attribute) {
        Type element = type.getElementType(session.getFactory());
        Set<Object> loaded = contents(element, entity, attribute);
        Set<Object> stored = contents(element, copy, attribute);
        if (stored.size() <= loaded.size() || !stored.containsAll(loaded)) {
            return false;
        }
        CollectionPersister mapping = session.getFactory().getMappingMetamodel()
                .getCollectionDescriptor(type.getRole());
        return FilteredFetches.mayBePartial(type, session) || mapping.isInverse() && mapping.isOneToMany()
                && EntityGraph.elementsOf(persister.getValue(copy, attribute)).stream().map(Hibernate::unproxy)
                        .allMatch(this::isKnownToSession);
    }

    private Set<Object> contents(Type element, Object owner, int attribute) {
        return EntityGraph.elementsOf(persister.getValue(owner, attribute)).stream()
                .map(one -> AttributeContent.of(element, one, session)).collect(Collectors.toSet());
    }

    /** Whether the session has this element, with the same owner. */
    private boolean isKnownToSession(Object stored) {
        EntityPersister ofElement = session.getFactory().getMappingMetamodel().getEntityDescriptor(stored.getClass());
        Object own = session.getPersistenceContextInternal()
                .getEntity(session.generateEntityKey(ofElement.getIdentifier(stored, session), ofElement));
        Type[] types = ofElement.getPropertyTypes();
        return own != null && IntStream.range(0, types.length).allMatch(
                i -> !types[i].isEntityType() || EntityState.hasSameAttribute(own, stored, ofElement, i, session));
    }
}
