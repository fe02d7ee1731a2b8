package io.holdfast.agent.value;

import io.holdfast.agent.hook.Members;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares a value with its copy, field by field, because an application's {@code equals} may be missing or partial. */
public enum Equivalence {
    /** Only the implementation of a collection may differ. */
    EXACT,
    /** The copy may have another type, such as a bean for a map, if it holds the same data. */
    CONVERTED,
    /** Like {@link #CONVERTED}, but a scalar keeps its class, because no declaration has asked for another. */
    UNTYPED;

    private static final int MAX_DEPTH = 64;
    /** Their fields only hold their elements. */
    private static final Pattern PLAIN_COLLECTIONS = Pattern.compile("java\\.|com\\.google\\.|com\\.alibaba\\.fastjson"
            + "|kotlin\\.collections\\.(Empty|builders)|org\\.hibernate\\.collection\\.");
    private static final List<Class<?>> UNORDERED = Arrays.asList(HashMap.class, HashSet.class,
            ConcurrentHashMap.class);

    /** False for a cycle, and for a key with which input data could make the JSON parser instantiate a class. */
    public static boolean isPlainData(Object value) {
        return isPlainData(value, 0);
    }

    private static boolean isPlainData(@Nullable Object value, int depth) {
        if (value == null || !isSequence(value) && !hasProperties(value)) {
            return true;
        }
        if (depth > MAX_DEPTH || value instanceof Map && properties(value).containsKey("@type")) {
            return false;
        }
        return parts(value).stream().allMatch(part -> isPlainData(part, depth + 1));
    }

    /** The objects of the application's classes within a value, once per reference. It must be {@link #isPlainData plain data}. */
    static Stream<Object> beans(@Nullable Object value) {
        return contents(value).filter(part -> !(part instanceof Map) && hasProperties(part));
    }

    /** Plain data and everything within it, except nulls and the keys of maps. */
    static Stream<Object> contents(@Nullable Object value) {
        if (value == null) {
            return Stream.empty();
        }
        return isSequence(value) || hasProperties(value)
                ? Stream.concat(Stream.of(value), parts(value).stream().flatMap(Equivalence::contents))
                : Stream.of(value);
    }

    private static Collection<?> parts(Object value) {
        return isSequence(value) ? elements(value) : properties(value).values();
    }

    public boolean holds(@Nullable Object value, @Nullable Object copy) {
        return holds(value, copy, 0);
    }

    private boolean holds(@Nullable Object value, @Nullable Object copy, int depth) {
        if (isSameObject(value, copy)) {
            return true;
        }
        if (value == null || copy == null || depth > MAX_DEPTH || !hasSameLookups(value, copy)
                || this == EXACT && !(kind(value).equals(kind(copy)) && holdsForOmittedState(value, copy, depth + 1))) {
            return false;
        }
        if (isSequence(value) && isSequence(copy)) {
            return (copy instanceof Collection ? untyped() : this).holdsForElements(elements(value), elements(copy),
                    copy instanceof Set && !isOrdered(value),
                    depth + 1);
        }
        if (hasProperties(value) && hasProperties(copy)) {
            Map<?, ?> expected = properties(value);
            Map<?, ?> actual = properties(copy);
            if (isOrdered(value) && copy instanceof Map
                    && !elements(((Map<?, ?>) value).keySet()).equals(elements(((Map<?, ?>) copy).keySet()))) {
                return false;
            }
            return !expected.containsKey("@type") && (this != EXACT || expected.size() == actual.size())
                    && expected.entrySet().stream()
                            .allMatch(entry -> forProperty(copy, entry.getKey()).holds(entry.getValue(),
                                    actual.get(entry.getKey()), depth + 1));
        }
        return value.equals(copy) || this == CONVERTED && text(value).equals(text(copy));
    }

    /** A map or set can ignore case without showing a comparator, as the rows of {@code JdbcTemplate} do. */
    private static boolean hasSameLookups(Object value, Object copy) {
        if (value instanceof Map && copy instanceof Map) {
            return hasSameLookups(((Map<?, ?>) value).keySet(), ((Map<?, ?>) copy).keySet());
        }
        return !(value instanceof Set && copy instanceof Set)
                || ignoresCase((Set<?>) value) == ignoresCase((Set<?>) copy);
    }

    private static boolean ignoresCase(Set<?> keys) {
        Set<?> exact = new HashSet<>(keys);
        return exact.stream().filter(String.class::isInstance).map(String.class::cast)
                .flatMap(key -> Stream.of(key.toUpperCase(Locale.ROOT), key.toLowerCase(Locale.ROOT)))
                .anyMatch(variant -> !exact.contains(variant) && keys.contains(variant));
    }

    private Equivalence untyped() {
        return this == EXACT ? EXACT : UNTYPED;
    }

    private Equivalence forProperty(Object owner, @Nullable Object name) {
        return this != EXACT && !(owner instanceof Map)
                && fields(owner.getClass()).anyMatch(field -> field.getName().equals(name)
                        && (field.getType().isPrimitive() || field.getType().isArray() || field.getType().isEnum()
                                || field.getType() != Object.class
                                        && !Modifier.isAbstract(field.getType().getModifiers())))
                                                ? CONVERTED
                                                : untyped();
    }

    /** JSON omits transient fields, a comparator, default properties, and the fields of a custom collection. */
    private boolean holdsForOmittedState(Object value, Object copy, int depth) {
        boolean extendsCollection = (value instanceof Collection || value instanceof Map)
                && !PLAIN_COLLECTIONS.matcher(value.getClass().getName()).lookingAt();
        if (!Objects.equals(comparator(value), comparator(copy))
                || value instanceof Properties
                        && !((Properties) value).keySet().containsAll(((Properties) value).stringPropertyNames())) {
            return false;
        }
        if (!extendsCollection && (value instanceof Map || !hasProperties(value))) {
            return true;
        }
        // Bytecode enhancers, such as Hibernate's, mark their own fields with a dollar sign.
        return fields(value.getClass())
                .filter(field -> !isOfJdk(field.getDeclaringClass()) && !field.getName().contains("$")
                        && (extendsCollection || Modifier.isTransient(field.getModifiers())))
                .allMatch(field -> field.getDeclaringClass().isInstance(copy) && holdsForField(
                        Members.read(value, field), Members.read(copy, field), depth));
    }

    private boolean holdsForField(@Nullable Object value, @Nullable Object copy, int depth) {
        boolean isLock = value instanceof Lock || value != null && value.getClass() == Object.class;
        return isLock ? copy != null : holds(value, copy, depth);
    }

    private static @Nullable Object comparator(Object value) {
        if (value instanceof SortedMap) {
            return ((SortedMap<?, ?>) value).comparator();
        }
        if (value instanceof PriorityQueue) {
            return ((PriorityQueue<?>) value).comparator();
        }
        return value instanceof SortedSet ? ((SortedSet<?>) value).comparator() : null;
    }

    private boolean holdsForElements(List<?> expected, List<?> actual, boolean isUnordered, int depth) {
        if (expected.size() != actual.size()) {
            return false;
        }
        for (int i = 0; i < expected.size(); i++) {
            int match = i;
            while (!holds(expected.get(i), actual.get(match), depth)) {
                if (!isUnordered || ++match == actual.size()) {
                    return false;
                }
            }
            Collections.swap(actual, i, match);
        }
        return true;
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isSameObject(@Nullable Object value, @Nullable Object copy) {
        return value == copy;
    }

    /** The interface of a collection, or else the class. */
    public static Class<?> kind(Object value) {
        return Stream.<Class<?>>of(Map.class, Set.class, List.class).filter(type -> type.isInstance(value)).findFirst()
                .orElse(value.getClass());
    }

    private static Object text(Object value) {
        if (value instanceof Number && Double.isFinite(((Number) value).doubleValue())) {
            return new BigDecimal(value.toString()).stripTrailingZeros().toPlainString();
        }
        // The text of a date omits its milliseconds.
        return value instanceof Date ? value : value instanceof Enum ? ((Enum<?>) value).name() : value.toString();
    }

    /** A wrapper or a view can hide an order, so only these classes are known to have none. */
    private static boolean isOrdered(Object value) {
        boolean isUnspecified = UNORDERED.contains(value.getClass())
                || value.getClass().getName().startsWith("java.util.ImmutableCollections$");
        return (value instanceof Map || value instanceof Set) && !isUnspecified;
    }

    static boolean isSequence(Object value) {
        return value instanceof Collection || value.getClass().isArray();
    }

    static List<?> elements(Object sequence) {
        return sequence instanceof Collection
                ? new ArrayList<>((Collection<?>) sequence)
                : Arrays.asList(
                        IntStream.range(0, Array.getLength(sequence)).mapToObj(i -> Array.get(sequence, i)).toArray());
    }

    /** The fields of the JDK's classes are inaccessible, so those classes and their subclasses are compared as a whole. */
    static boolean hasProperties(Object value) {
        return value instanceof Map || !isSequence(value) && !isOfJdk(value.getClass())
                && fields(value.getClass()).noneMatch(field -> isOfJdk(field.getDeclaringClass()));
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getName().startsWith("java.");
    }

    static Stream<Field> fields(@Nullable Class<?> type) {
        return type == null
                ? Stream.empty()
                : Stream.concat(Stream.of(type.getDeclaredFields()), fields(type.getSuperclass()))
                        .filter(field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic());
    }

    private static Map<?, ?> properties(Object value) {
        if (value instanceof Map) {
            // A sorted map would reject a key of another type.
            return new HashMap<>((Map<?, ?>) value);
        }
        Map<String, @Nullable Object> properties = new HashMap<>();
        fields(value.getClass()).filter(field -> !Modifier.isTransient(field.getModifiers()))
                .forEach(field -> properties.put(
                        // A subclass can hide a field of the same name.
                        properties.containsKey(field.getName()) ? field.toString() : field.getName(),
                        Members.read(value, field)));
        return properties;
    }
}
