package io.holdfast.spring.internal.jpa;

import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CollectionType;
import org.hibernate.type.EntityType;
import org.hibernate.type.ListType;
import org.jspecify.annotations.Nullable;

/** A collection attribute of a {@link LoadedEntity}. The application may load, change or replace its value. For one thread. */
final class LoadedCollection {

    private final CollectionType type;
    private final SharedSessionContractImplementor session;
    private final @Nullable PersistentCollection<?> loaded;
    /** The content of a collection that had unsaved changes when the watch began; null if it had none, or was not loaded. */
    private final @Nullable Object earlierContent;
    /** What had been added by then without loading the collection. */
    private final List<Object> earlierAdditions;

    /** @param acceptsUnsaved whether only later changes count, because the caller may still save the present ones */
    LoadedCollection(CollectionType type, @Nullable Object value, SharedSessionContractImplementor session,
            boolean acceptsUnsaved) {
        this.type = type;
        this.session = session;
        loaded = value instanceof PersistentCollection<?> tracked ? tracked : null;
        earlierAdditions = acceptsUnsaved ? queuedAdditions(value) : List.of();
        earlierContent = acceptsUnsaved && isMarkedOrReplaced(value) ? content(value) : null;
    }

    /**
     * Whether the collection has changed, while the database has other elements.
     *
     * @param stored the same attribute of the row; it supplies null if there is no row
     */
    boolean isLost(@Nullable Object value, Supplier<@Nullable Object> stored) {
        if (hasOnlyEarlierChanges(value)) {
            return false;
        }
        if (value instanceof PersistentCollection<?> lazy && lazy.hasQueuedOperations()) {
            // Hibernate notes an addition without loading the collection, until its session is flushed.
            return true;
        }
        if (value == null) {
            return loaded != null
                    && !session.getFactory().getMappingMetamodel().getCollectionDescriptor(type.getRole()).isInverse()
                    && !hasSameElements(List.of(), stored.get());
        }
        Object inRow = isChanged(value) ? stored.get() : null;
        return inRow != null && !hasSameElements(value, inRow);
    }

    /** Whether the collection is as it was loaded, while the database has other elements. */
    boolean isOverwritten(@Nullable Object value, @Nullable Object stored) {
        return value != null && Hibernate.isInitialized(value) && !isChanged(value) && !hasSameElements(value, stored);
    }

    private boolean hasOnlyEarlierChanges(@Nullable Object value) {
        if (earlierAdditions.isEmpty()) {
            return earlierContent != null && earlierContent.equals(content(value));
        }
        if (!Hibernate.isInitialized(value)) {
            return earlierAdditions.equals(queuedAdditions(value));
        }
        Set<Object> expected = new HashSet<>(formerElements());
        expected.addAll((Collection<?>) content(earlierAdditions));
        return content(value) instanceof Collection<?> items && new HashSet<Object>(items).equals(expected);
    }

    private static List<Object> queuedAdditions(@Nullable Object value) {
        if (!(value instanceof PersistentCollection<?> lazy) || !lazy.hasQueuedOperations()) {
            return List.of();
        }
        List<Object> additions = new ArrayList<>();
        lazy.queuedAdditionIterator().forEachRemaining(additions::add);
        return additions;
    }

    private Object content(@Nullable Object collection) {
        return AttributeContent.of(type, collection, session);
    }

    /** Hibernate wraps every collection that it has loaded or saved. */
    private static boolean isMarkedOrReplaced(@Nullable Object value) {
        return value instanceof PersistentCollection<?> tracked
                ? tracked.wasInitialized() && tracked.isDirty()
                : value != null;
    }

    private boolean isChanged(Object value) {
        return isMarkedOrReplaced(value)
                || value instanceof PersistentCollection<?> tracked && tracked.wasInitialized()
                        && hasChangedElement(tracked);
    }

    /** A change in place does not mark the collection, and Hibernate's own comparison needs an open session. */
    private boolean hasChangedElement(PersistentCollection<?> collection) {
        Object snapshot = AttributeContent.snapshotOf(collection);
        return snapshot != null && type.getElementType(session.getFactory()).isComponentType()
                && !hasSameElements(collection, snapshot);
    }

    /** The order of a bag is not stored. */
    private boolean hasSameElements(Object collection, @Nullable Object stored) {
        Hibernate.initialize(stored);
        if (!(content(collection) instanceof Collection<?> items && content(stored) instanceof Collection<?> saved)) {
            return true;
        }
        if (type instanceof ListType && items.stream().allMatch(item -> newEntity(item) == null)) {
            return List.copyOf(items).equals(List.copyOf(saved));
        }
        Set<Object> unmatched = new HashSet<>(saved);
        if (items.size() != saved.size()
                || !items.stream().allMatch(item -> newEntity(item) != null || unmatched.contains(item))) {
            return false;
        }
        unmatched.removeAll(new HashSet<>(items));
        return Collections.disjoint(unmatched, formerElements()) && haveCopies(items, stored);
    }

    /** A merge gives the id of a new entity only to its copy. Until then the content of an entity is the entity itself. */
    private @Nullable Object newEntity(Object item) {
        Object last = item instanceof List<?> entry && !entry.isEmpty() ? entry.get(entry.size() - 1) : item;
        return type.getElementType(session.getFactory()) instanceof EntityType element
                && element.getReturnedClass().isInstance(last) ? last : null;
    }

    /** Whether each new entity has a stored copy of its own, rather than a row that a branch has added for another purpose. */
    private boolean haveCopies(Collection<?> items, @Nullable Object stored) {
        Set<Object> known = new HashSet<>(formerElements());
        known.addAll(items);
        Stream<?> rows = stored instanceof Map<?, ?> map
                ? map.values().stream()
                : stored instanceof Collection<?> elements ? elements.stream() : Stream.empty();
        List<Object> added = new ArrayList<>(rows.filter(
                row -> !known.contains(AttributeContent.of(type.getElementType(session.getFactory()), row, session)))
                .toList());
        return items.stream().map(this::newEntity).allMatch(entity -> entity == null || removeCopy(entity, added));
    }

    private boolean removeCopy(Object entity, List<Object> rows) {
        for (Iterator<Object> each = rows.iterator(); each.hasNext();) {
            if (isCopy(entity, Hibernate.unproxy(each.next()))) {
                each.remove();
                return true;
            }
        }
        return false;
    }

    /** The database may generate a missing value, and rounds a time. */
    private boolean isCopy(Object entity, Object row) {
        EntityPersister persister = session.getFactory().getMappingMetamodel().getEntityDescriptor(entity.getClass());
        return entity.getClass() == row.getClass() && IntStream.range(0, persister.getPropertyTypes().length)
                .filter(i -> persister.getPropertyTypes()[i] instanceof BasicType).allMatch(i -> {
                    Object value = persister.getValue(entity, i);
                    return value == null || value instanceof Temporal || value instanceof Date
                            || persister.getPropertyTypes()[i].isEqual(value, persister.getValue(row, i));
                });
    }

    /** The ids of the entities that the collection had when it was loaded, if it was. */
    private Collection<?> formerElements() {
        Object snapshot = loaded == null || !type.getElementType(session.getFactory()).isEntityType()
                ? null
                : AttributeContent.snapshotOf(loaded);
        return content(snapshot) instanceof Collection<?> ids ? ids : List.of();
    }
}
