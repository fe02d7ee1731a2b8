package io.holdfast.agent.persistence;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.value.Equivalence;
import java.sql.Blob;
import java.sql.Clob;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A basic value in the loaded state of an entity: a property, a part of an embedded one, or a foreign key. Immutable. */
final class LoadedValue {

    /** The index of the entity's property that contains it. */
    final int property;
    /** As in HQL, without an alias. */
    final String path;
    private final Object type;
    private final @Nullable Object value;

    private LoadedValue(int property, String path, Object type, @Nullable Object value) {
        this.property = property;
        this.path = path;
        this.type = type;
        this.value = value;
    }

    /** Omits what the row does not contain, and what the session has not fetched. */
    static Stream<LoadedValue> allOf(Object session, int property, String path, Object type, @Nullable Object value) {
        if (is(type, "isCollectionType") || isUnfetched(value) || is(type, "isEntityType") && is(type, "isOneToOne")) {
            return Stream.empty();
        }
        if (is(type, "isAnyType")) {
            return Stream.of(new LoadedValue(property, path, type, value));
        }
        if (is(type, "isComponentType")) {
            Object[] types = (Object[]) Members.get(type, "getSubtypes");
            String[] names = (String[]) Members.get(type, "getPropertyNames");
            return IntStream.range(0, names.length).boxed().flatMap(i -> allOf(session, property, path + "." + names[i],
                    types[i], value == null ? null : Members.call(type, "getPropertyValue", value, i, session)));
        }
        if (!is(type, "isEntityType")) {
            return Stream.of(new LoadedValue(property, path, type, value));
        }
        Object target = Members.get(type, "getAssociatedEntityPersister", Members.get(session, "getFactory"));
        Object id = Members.call(target, "getIdentifierPropertyName");
        // These would need a join. A nullable type is one with @NotFound(IGNORE).
        if (id == null || is(type, "isNullable") || !is(type, "isReferenceToPrimaryKey")) {
            return Stream.of(new LoadedValue(property, path, type, value));
        }
        return allOf(session, property, path + "." + id, Members.get(target, "getIdentifierType"),
                Members.call(type, "getIdentifier", value, session));
    }

    /** False for a LOB locator, and for a reference that has not been resolved to its key. */
    boolean isComparable() {
        return !is(type, "isAssociationType") && !(value instanceof Blob || value instanceof Clob);
    }

    boolean isNested() {
        return path.contains(".");
    }

    /** The class of a converted value need not implement {@code equals}. */
    boolean matches(@Nullable Object stored) {
        return (Boolean) Members.get(type, "isSame", stored, value) || Equivalence.EXACT.holds(stored, value);
    }

    private static boolean isUnfetched(@Nullable Object value) {
        return value != null
                && value.getClass().getName().startsWith("org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer");
    }

    private static boolean is(Object type, String question) {
        return (Boolean) Members.get(type, question);
    }
}
