package io.holdfast.spring.internal.jpa;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.type.CollectionType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** A collection within an embedded attribute. Like any other, it has its own table and is loaded later, so {@link AttributeContent} omits it. */
record EmbeddedCollection(CollectionType type, @Nullable Object value) {
    /** At any depth, and in the same order for each value of the type. */
    static List<EmbeddedCollection> in(Type type, @Nullable Object value, SharedSessionContractImplementor session) {
        if (!(type instanceof CompositeType embedded) || type.isAnyType() || EntityState.isPlain(type)) {
            return List.of();
        }
        List<EmbeddedCollection> found = new ArrayList<>();
        Type[] parts = embedded.getSubtypes();
        for (int i = 0; i < parts.length; i++) {
            Object part = value != null && type.getReturnedClass().isInstance(value)
                    ? embedded.getPropertyValue(value, i, session)
                    : null;
            found.addAll(parts[i] instanceof CollectionType collection
                    ? List.of(new EmbeddedCollection(collection, part))
                    : in(parts[i], part, session));
        }
        return found;
    }

    /** @param differs gets each loaded collection of a value, and that of its stored copy */
    static boolean anyDiffers(Type type, @Nullable Object value, @Nullable Object stored,
            SharedSessionContractImplementor session,
            BiPredicate<EmbeddedCollection, EmbeddedCollection> differs) {
        List<EmbeddedCollection> own = in(type, value, session);
        List<EmbeddedCollection> copies = in(type, stored, session);
        for (int i = 0; i < own.size(); i++) {
            if (own.get(i).value() != null && Hibernate.isInitialized(own.get(i).value())) {
                Hibernate.initialize(copies.get(i).value());
                if (differs.test(own.get(i), copies.get(i))) {
                    return true;
                }
            }
        }
        return false;
    }
}
