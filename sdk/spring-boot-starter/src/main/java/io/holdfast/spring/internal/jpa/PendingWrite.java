package io.holdfast.spring.internal.jpa;

import io.holdfast.spring.internal.jdbc.SqlText;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * What the next flush would insert, update or delete for one entity, at one time.
 *
 * @param contents by attribute
 */
record PendingWrite(EntityPersister persister, SharedSessionContractImplementor session, Status status,
        List<Object> contents) {

    /** A new entity has no id yet, and its {@code equals} is application code. */
    private record Reference(@Nullable Object entity) {

        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(@Nullable Object other) {
            return other instanceof Reference reference && reference.entity == entity;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(entity);
        }
    }

    /** By entity, for all sessions of this thread. */
    static Map<Object, PendingWrite> ofThread() {
        Map<Object, PendingWrite> writes = new IdentityHashMap<>();
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            for (Map.Entry<Object, EntityEntry> one : session.getPersistenceContextInternal()
                    .reentrantSafeEntityEntries()) {
                PendingWrite write = of(one.getKey(), session);
                if (write != null) {
                    writes.put(one.getKey(), write);
                }
            }
        }
        return writes;
    }

    /** Null if there is nothing to write. */
    static @Nullable PendingWrite of(Object entity, SharedSessionContractImplementor session) {
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
        if (entry == null || !(entry.getStatus() == Status.DELETED || !entry.isExistsInDatabase()
                || EntityState.isLoaded(entry) && EntityState.isChanged(entity, entry, session))) {
            return null;
        }
        return contentOf(entity, entry, session);
    }

    /** Whether or not the entity is changed. */
    static PendingWrite contentOf(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        Type[] types = entry.getPersister().getPropertyTypes();
        Object[] values = entry.getPersister().getValues(entity);
        return new PendingWrite(entry.getPersister(), session, entry.getStatus(),
                IntStream.range(0, types.length).mapToObj(i -> content(types[i], values[i], session)).toList());
    }

    /** Whether a column that this would have written has its loaded value again. */
    boolean isRevertedIn(Object entity, EntityEntry entry) {
        Type[] types = persister.getPropertyTypes();
        BitSet changed = EntityState.changedHere(entity, entry, session);
        return IntStream.range(0, types.length).anyMatch(
                i -> EntityState.isPlain(types[i]) && persister.getPropertyUpdateability()[i] && !changed.get(i)
                        && !contents.get(i).equals(content(types[i], persister.getValue(entity, i), session)));
    }

    /** Whether one of these words names its table, or that of one of its collections. */
    boolean mayWriteAny(Set<String> words) {
        return ReachableTypes.isNamed(persister, words)
                || Stream.of(persister.getPropertyTypes())
                        .flatMap(type -> Stream.concat(Stream.of(type),
                                EmbeddedCollection.in(type, null, session).stream().map(EmbeddedCollection::type)))
                        .filter(Type::isCollectionType)
                        .flatMap(type -> Stream.of(persister.getFactory().getMappingMetamodel()
                                .getCollectionDescriptor(((CollectionType) type).getRole()).getCollectionSpaces()))
                        .map(SqlText::tableName).anyMatch(words::contains);
    }

    private static Object content(Type type, @Nullable Object value, SharedSessionContractImplementor session) {
        if (value instanceof PersistentCollection<?> lazy && !lazy.wasInitialized()) {
            List<Reference> added = new ArrayList<>();
            lazy.queuedAdditionIterator().forEachRemaining(element -> added.add(new Reference(element)));
            return added;
        }
        if (type instanceof CollectionType collection
                && collection.getElementType(session.getFactory()).isEntityType()) {
            return EntityGraph.elementsOf(value).stream().map(Reference::new).toList();
        }
        List<EmbeddedCollection> embedded = EmbeddedCollection.in(type, value, session);
        if (!embedded.isEmpty()) {
            return List.of(AttributeContent.of(type, value, session),
                    embedded.stream().map(part -> content(part.type(), part.value(), session)).toList());
        }
        return type.isEntityType() ? new Reference(value) : AttributeContent.of(type, value, session);
    }
}
