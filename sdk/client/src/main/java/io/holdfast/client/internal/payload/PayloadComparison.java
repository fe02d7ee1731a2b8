package io.holdfast.client.internal.payload;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares a value with its deserialized copy, field by field. It does not rely on {@code equals} of application classes, which may be
 * missing or may ignore fields. Each instance is used for one comparison.
 */
public final class PayloadComparison {

    /**
     * The first field that differs. It never contains the value, which may be confidential.
     *
     * @param path for example {@code .lines[0].fee}; empty for the value itself
     */
    record Difference(String path, String problem) {

        private Difference under(String parent) {
            return new Difference(parent + path, problem);
        }
    }

    private static final Difference CHANGED = new Difference("", "is lost or changed");
    static final Difference NULL_OPTIONAL = new Difference("", "is null, but would arrive as an Optional");
    private static final Difference NULL_COLLECTION = new Difference("", "is empty, but would arrive as null");
    private static final Difference EMPTY_COLLECTION = new Difference("", "is null, but would arrive empty");
    private static final Difference UNSORTED = new Difference("",
            "has a comparator or priority order, but its deserialized copy would not");
    private static final Difference CASE_SENSITIVE = new Difference("",
            "has case-insensitive keys, but its deserialized copy would not");

    /** The objects whose fields are being compared; back references lead to them again. */
    private final IdentityHashMap<Object, Object> enclosing = new IdentityHashMap<>(4);

    /** Whether a field may be null on one side only, if its getter returns an empty collection there. */
    private final boolean trustsGetters;

    private PayloadComparison(boolean trustsGetters) {
        this.trustsGetters = trustsGetters;
    }

    /** Whether the copy has the same content. Collections and dates may have changed to their declared types. */
    public static boolean isExact(@Nullable Object original, @Nullable Object copy) {
        return new PayloadComparison(false).compare(original, copy) == null;
    }

    /** What a reader of the copy would miss; null for nothing. */
    static @Nullable Difference lostIn(@Nullable Object original, @Nullable Object copy) {
        return new PayloadComparison(true).compare(original, copy);
    }

    @SuppressWarnings("ReferenceEquality") // a shortcut, and the comparison of null and of enum constants
    private @Nullable Difference compare(@Nullable Object left, @Nullable Object right) {
        if (left instanceof Optional<?> optional && right instanceof Optional<?> other) {
            return compare(optional.orElse(null), other.orElse(null));
        }
        if (left == null && right instanceof Optional) {
            return NULL_OPTIONAL;
        }
        if (left == right) {
            return null;
        }
        if (left == null && isEmpty(right)) {
            return EMPTY_COLLECTION;
        }
        if (right == null && isEmpty(left)) {
            return NULL_COLLECTION;
        }
        if (left == null || right == null || left instanceof Enum && right instanceof Enum) {
            return CHANGED;
        }
        if (losesComparator(left, right)) {
            return UNSORTED;
        }
        if (left instanceof Map<?, ?> map && right instanceof Map<?, ?> other) {
            Difference found = compareMaps(map, other);
            return found == null ? compareOwnFields(map, other) : found;
        }
        if (left instanceof Collection<?> items && right instanceof Collection<?> other) {
            Difference found = compareCollections(items, other);
            return found == null ? compareOwnFields(items, other) : found;
        }
        if (left instanceof Map.Entry<?, ?> entry && right instanceof Map.Entry<?, ?> other
                && PayloadFields.isPlatformClass(left.getClass())) {
            Difference found = compare(entry.getKey(), other.getKey());
            return found == null ? compare(entry.getValue(), other.getValue()) : found;
        }
        if (left instanceof AtomicReference<?> reference && right instanceof AtomicReference<?> other) {
            return compare(reference.get(), other.get());
        }
        if (left instanceof java.sql.Date day && !(right instanceof java.sql.Date)
                && millis(day) != millis(java.sql.Date.valueOf(day.toLocalDate()))) {
            return new Difference("", "is a java.sql.Date, but would arrive as a java.util.Date with a time of day");
        }
        if (left instanceof Date date && right instanceof Date other) {
            return millis(date) == millis(other)
                    && ExactTimestamps.nanosBelowMillis(date) == ExactTimestamps.nanosBelowMillis(other)
                            ? null
                            : CHANGED;
        }
        if (left.getClass() != right.getClass()) {
            return new Difference("", "has the type " + left.getClass().getName() + " but would arrive as "
                    + right.getClass().getName());
        }
        if (left.getClass().isArray()) {
            return compareArrays(left, right);
        }
        if (PayloadFields.isPlatformClass(left.getClass())) {
            return isSamePlatformValue(left, right) ? null : CHANGED;
        }
        return compareFields(left, right);
    }

    /** A copy that is neither sorted nor a queue only has to keep the order of iteration. */
    private static boolean losesComparator(Object original, Object copy) {
        Comparator<?> order = orderOf(original);
        if (order == null || !(copy instanceof Queue) && orderOf(copy) == null) {
            return false;
        }
        Comparator<?> copied = orderOf(copy);
        return copied == null || copied.equals(Comparator.naturalOrder()) != order.equals(Comparator.naturalOrder());
    }

    /** Null unless it sorts its elements. */
    private static @Nullable Comparator<?> orderOf(Object container) {
        Comparator<?> order;
        if (container instanceof SortedMap<?, ?> map) {
            order = map.comparator();
        } else if (container instanceof SortedSet<?> set) {
            order = set.comparator();
        } else if (container instanceof PriorityQueue<?> queue) {
            order = queue.comparator();
        } else if (container instanceof PriorityBlockingQueue<?> queue) {
            order = queue.comparator();
        } else {
            return null;
        }
        return order == null ? Comparator.<String>naturalOrder() : order;
    }

    /** JSON holds only the elements of a subclass of a list or map. If the copy has another class, the declared type has asked for no more. */
    private @Nullable Difference compareOwnFields(Object container, Object copy) {
        Class<?> type = container.getClass();
        return type == copy.getClass() && !PayloadFields.isPlatformClass(type)
                && (isPlatformSubclass(type) || !PayloadFields.isOfLibrary(type))
                        ? compareFields(container, copy)
                        : null;
    }

    /** As opposed to a collection of a library, whose fields hold its elements. */
    private static boolean isPlatformSubclass(Class<?> type) {
        Class<?> base = type;
        while (!PayloadFields.isPlatformClass(base)) {
            base = base.getSuperclass();
        }
        return base != Object.class && !Modifier.isAbstract(base.getModifiers());
    }

    static boolean isEmpty(@Nullable Object value) {
        return value instanceof Map<?, ?> map && map.isEmpty()
                || value instanceof Collection<?> items && items.isEmpty();
    }

    @SuppressWarnings("JavaUtilDate") // payloads may contain one, or one of its subclasses from JDBC
    private static long millis(Date date) {
        return date.getTime();
    }

    private static boolean isSamePlatformValue(Object left, Object right) {
        if (left instanceof ZonedDateTime time && right instanceof ZonedDateTime other) {
            return time.isEqual(other) && time.getZone().normalized().equals(other.getZone().normalized());
        }
        if (left instanceof Calendar time && right instanceof Calendar other) {
            return time.compareTo(other) == 0 && time.getTimeZone().getOffset(time.getTimeInMillis()) == other
                    .getTimeZone().getOffset(other.getTimeInMillis());
        }
        // StringBuilder and the atomic numbers have no equals.
        return left.equals(right) || left.toString().equals(right.toString());
    }

    private @Nullable Difference compareMaps(Map<?, ?> map, Map<?, ?> copy) {
        Map<?, ?> copied = copy instanceof HashMap ? copy : new HashMap<>(copy);
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            Difference found = copied.containsKey(entry.getKey())
                    ? compare(entry.getValue(), copied.get(entry.getKey()))
                    : CHANGED;
            if (found != null) {
                return found.under("[" + entry.getKey() + "]");
            }
        }
        if (losesCaseInsensitivity(map.keySet(), copy.keySet())) {
            return CASE_SENSITIVE;
        }
        if (map instanceof Properties defaulted && !copy.keySet().containsAll(defaulted.stringPropertyNames())
                || map.getClass().getName().endsWith("MapWithDefaultImpl")) {
            return new Difference("", "has defaults, which would be lost");
        }
        if (map instanceof SortedMap) {
            // The copy may have another order.
            return compareCollections(new ArrayList<>(map.keySet()), new ArrayList<>(copy.keySet()));
        }
        return map.size() == copy.size() ? null : CHANGED;
    }

    /** The rows of {@code JdbcTemplate.queryForMap} are such maps. */
    private static boolean losesCaseInsensitivity(Set<?> keys, Collection<?> copy) {
        for (Object key : keys) {
            if (!(key instanceof String text)) {
                return false;
            }
            String upper = text.toUpperCase(Locale.ROOT);
            String other = upper.equals(text) ? text.toLowerCase(Locale.ROOT) : upper;
            if (!other.equals(text)) {
                return keys.contains(other) && !copy.contains(other);
            }
        }
        return false;
    }

    private @Nullable Difference compareCollections(Collection<?> items, Collection<?> copy) {
        if (items.size() != copy.size()) {
            return CHANGED;
        }
        if (items instanceof Set<?> keys && losesCaseInsensitivity(keys, copy)) {
            return CASE_SENSITIVE;
        }
        if (copy instanceof Set<?> set && !(items instanceof SortedSet)) {
            return compareUnordered(items, set);
        }
        return compareInOrder(items, copy);
    }

    private @Nullable Difference compareInOrder(Collection<?> items, Collection<?> copy) {
        Iterator<?> copied = copy.iterator();
        int index = 0;
        for (Object item : items) {
            Difference found = compare(item, copied.next());
            if (found != null) {
                return found.under("[" + index + "]");
            }
            index++;
        }
        return null;
    }

    private @Nullable Difference compareUnordered(Collection<?> items, Set<?> copy) {
        // The copy usually keeps the order. A search for elements without equals takes quadratic time.
        if (compareInOrder(items, copy) == null) {
            return null;
        }
        Map<@Nullable Object, @Nullable Object> byEquality = new HashMap<>();
        copy.forEach(item -> byEquality.put(item, item));
        for (Object item : items) {
            Difference found = byEquality.containsKey(item) ? compare(item, byEquality.get(item)) : search(item, copy);
            if (found != null) {
                return found.under("[]");
            }
        }
        return null;
    }

    private @Nullable Difference search(@Nullable Object item, Set<?> candidates) {
        Difference found = CHANGED;
        for (Object candidate : candidates) {
            found = compare(item, candidate);
            if (found == null) {
                return null;
            }
        }
        return found;
    }

    private @Nullable Difference compareArrays(Object array, Object copy) {
        return array.getClass().getComponentType().isPrimitive() && Objects.deepEquals(array, copy)
                ? null
                : compareCollections(elementsOf(array), elementsOf(copy));
    }

    static List<?> elementsOf(Object array) {
        return IntStream.range(0, Array.getLength(array)).mapToObj(index -> Array.get(array, index)).toList();
    }

    private @Nullable Difference compareFields(Object value, Object copy) {
        if (enclosing.put(value, copy) != null) {
            return null;
        }
        try {
            for (Field field : PayloadFields.withDelegates(value.getClass())) {
                Difference found = compare(PayloadFields.read(field, value), PayloadFields.read(field, copy));
                if ((NULL_COLLECTION.equals(found) || EMPTY_COLLECTION.equals(found)) && trustsGetters) {
                    // A getter may create an empty collection on demand.
                    found = NULL_COLLECTION.equals(found)
                            ? compare(PayloadFields.read(field, value), PayloadFields.throughGetter(field, copy))
                            : compare(PayloadFields.throughGetter(field, value), PayloadFields.read(field, copy));
                }
                if (found != null) {
                    return PayloadFields.isInterfaceDelegate(field)
                            ? found
                            : found.under("." + PayloadFields.propertyOf(field));
                }
            }
            return null;
        } catch (IllegalAccessException e) {
            return value.equals(copy)
                    ? null
                    : new Difference("", "is not equal to its copy, and its module does not open the package");
        } finally {
            enclosing.remove(value);
        }
    }
}
