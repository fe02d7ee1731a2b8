package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.caller.Fingerprint;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.type.BagType;
import org.hibernate.type.CollectionType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Copies what an attribute of an entity contains into a value that can be compared, also between sessions. Other entities count by their ids. */
final class AttributeContent {

    private enum Absent {
        NULL, NOT_LOADED
    }

    private record Basic(Type type, Object value) {

        @Override
        public boolean equals(@Nullable Object other) {
            // A list or data class may contain objects without equals.
            return other instanceof Basic basic
                    && (type.isEqual(value, basic.value) || Fingerprint.hasSameFields(value, basic.value));
        }

        @Override
        public int hashCode() {
            return value instanceof Comparable && value.getClass().getName().startsWith("java.")
                    ? type.getHashCode(value)
                    : 0;
        }
    }

    private AttributeContent() {
    }

    static Object of(Type type, @Nullable Object value, SharedSessionContractImplementor session) {
        if (value == null) {
            return Absent.NULL;
        }
        SessionFactoryImplementor factory = session.getFactory();
        if (type.isEntityType()) {
            return Objects.requireNonNullElse(factory.getPersistenceUnitUtil().getIdentifier(value), value);
        }
        if (!Hibernate.isInitialized(value) || value.getClass().getName().startsWith("org.hibernate.bytecode.")) {
            return Absent.NOT_LOADED;
        }
        if (type instanceof CollectionType collection) {
            Object elements = ofCollection(collection.getElementType(factory), value, session);
            // The order of a bag is not stored.
            return collection instanceof BagType && elements instanceof List<?> unordered
                    ? unordered.stream().sorted(Comparator.comparingInt(Object::hashCode)).toList()
                    : elements;
        }
        if (type instanceof CompositeType embedded) {
            Object[] values = embedded.getPropertyValues(value, session);
            return IntStream.range(0, values.length)
                    .mapToObj(i -> of(embedded.getSubtypes()[i],
                            embedded.getSubtypes()[i].isCollectionType() ? null : values[i], session))
                    .toList();
        }
        return new Basic(type, Objects.requireNonNullElse(type.deepCopy(value, factory), value));
    }

    /** Null unless it is the content of a basic attribute. */
    static @Nullable Object basicValue(Object content) {
        return content instanceof Basic basic ? basic.value() : null;
    }

    /** Whether the database may have made one content of the other. It includes the parts of an embedded value. */
    static boolean isNormalized(Object written, Object stored) {
        if (written instanceof List<?> parts && stored instanceof List<?> others) {
            return parts.size() == others.size()
                    && IntStream.range(0, parts.size()).allMatch(i -> isNormalized(parts.get(i), others.get(i)));
        }
        if (written instanceof List<?> parts && stored == Absent.NULL) {
            return parts.stream().allMatch(part -> isNormalized(part, stored));
        }
        return written.equals(stored)
                || Stream.of(written, stored).allMatch(one -> one instanceof Basic || one == Absent.NULL)
                        && StoredValues.isNormalized(basicValue(written), basicValue(stored));
    }

    /** What a collection contained when it was loaded. Hibernate stores the snapshot of a set as a map. */
    static @Nullable Object snapshotOf(PersistentCollection<?> collection) {
        Object snapshot = collection.getStoredSnapshot();
        return snapshot instanceof Map<?, ?> copies && !(collection instanceof Map) ? copies.keySet() : snapshot;
    }

    private static Object ofCollection(Type element, Object value, SharedSessionContractImplementor session) {
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream().map(entry -> List.of(entry.getKey(), of(element, entry.getValue(), session)))
                    .collect(Collectors.toSet());
        }
        Stream<?> items = value instanceof Collection<?> collection
                ? collection.stream()
                : value instanceof Object[] array ? Arrays.stream(array) : Stream.empty();
        Stream<Object> contents = items.map(item -> of(element, item, session));
        return value instanceof Set ? contents.collect(Collectors.toSet()) : contents.toList();
    }
}
