package io.holdfast.client.internal.caller;

import io.holdfast.client.internal.Proxies;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.workflow.ObjectContent;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.temporal.TemporalAccessor;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The texts, numbers and constants that a lambda has captured, also in collections. Their hashes are stored, so they must not change. */
public final class CapturedValues {

    private static final int MAX_LAMBDAS = 12;
    private static final int MAX_ITEMS = 200;
    private static final int MAX_NESTING = 2;

    private CapturedValues() {
    }

    /** An entity counts by its id, and another object by its own scalar fields. */
    public static List<Object> withDataFields(Object lambda) {
        return scalars(lambda, 0, object -> Fingerprint.isData(object.getClass())
                ? Fingerprint.fields(object).stream().<Object>flatMap(Stream::ofNullable)
                        .filter(CapturedValues::isScalar)
                : id(object)).toList();
    }

    /** An entity or other data counts by its id and the selected fields. */
    public static List<Object> withIds(@Nullable Object lambda, Predicate<Field> isSelected) {
        return withIds(lambda, isSelected, 0).toList();
    }

    private static Stream<Object> withIds(@Nullable Object value, Predicate<Field> isSelected, int nesting) {
        return scalars(value, 0, object -> Stream.concat(id(object), selected(object, isSelected, nesting)));
    }

    private static Stream<Object> id(Object object) {
        return Stream.<Object>of(Fingerprint.idOf(object)).filter(id -> !id.equals(""));
    }

    /** One text, so that a field that is null in one run does not look like changed code. */
    private static Stream<Object> selected(Object object, Predicate<Field> isSelected, int nesting) {
        List<@Nullable Object> values = Fingerprint.isData(object.getClass()) || Fingerprint.isEntity(object.getClass())
                ? Fingerprint.fields(object, isSelected)
                : List.of();
        // The associations of an entity may be loaded in one run only.
        boolean descends = nesting < MAX_NESTING && !Fingerprint.isEntity(object.getClass());
        return values.isEmpty()
                ? Stream.empty()
                : Stream.of(values.stream()
                        .map(value -> value != null && isComparedInField(value)
                                ? text(value)
                                : withIds(descends ? value : null, isSelected, nesting + 1).map(CapturedValues::text)
                                        .collect(Collectors.joining(" ")))
                        .collect(Collectors.joining("\n")));
    }

    private static Stream<Object> scalars(@Nullable Object value, int depth,
            Function<Object, Stream<Object>> ofObject) {
        if (value == null || depth == MAX_LAMBDAS) {
            return Stream.empty();
        }
        Class<?> type = value.getClass();
        if (isScalar(value)) {
            return Stream.of(value);
        }
        if (ObjectContent.isOfWrapper(type)) {
            return operands(value, Collections.newSetFromMap(new IdentityHashMap<>())).stream()
                    .flatMap(operand -> scalars(operand, depth + 1, ofObject));
        }
        if (value instanceof Map.Entry<?, ?> entry) {
            return Stream.concat(scalars(entry.getKey(), depth + 1, ofObject),
                    scalars(entry.getValue(), depth + 1, ofObject));
        }
        // Concurrent containers are shared state.
        Object items = value instanceof Map<?, ?> map ? map.entrySet() : value;
        if (items instanceof Collection<?> all && type.getPackageName().equals("java.util")) {
            return all.size() > MAX_ITEMS
                    ? Stream.empty()
                    : Stream.of(all.toArray()).flatMap(item -> scalars(item, depth + 1, ofObject))
                            .sorted(Comparator.comparing(CapturedValues::text));
        }
        // The last one holds a local variable of Kotlin.
        if (type.isHidden() || type.isAnonymousClass() || type.getName().startsWith("kotlin.jvm.internal.Ref$")) {
            return Fingerprint.fields(value).stream().flatMap(captured -> scalars(captured, depth + 1, ofObject));
        }
        return Proxies.isProxy(type) || type.getName().startsWith("java.") ? Stream.empty() : ofObject.apply(value);
    }

    /** The values in the conditions of a MyBatis-Plus wrapper. Each condition is a lambda that also refers to the wrapper. */
    private static List<Object> operands(Object part, Set<Object> seen) {
        Class<?> type = part.getClass();
        if (!ObjectContent.isOfWrapper(type)) {
            return List.of(part);
        }
        if (part instanceof Enum || !seen.add(part)) {
            return List.of();
        }
        return (type.isHidden() ? Fingerprint.fields(part) : ObjectContent.of(part)).stream()
                .<Object>flatMap(Stream::ofNullable).flatMap(inner -> operands(inner, seen).stream()).toList();
    }

    private static boolean isComparedInField(Object value) {
        return isScalar(value) || value instanceof Boolean || value instanceof Character
                || value instanceof TemporalAccessor || value instanceof Date;
    }

    private static boolean isScalar(Object value) {
        return value instanceof String || value instanceof Enum || value instanceof UUID
                || value instanceof Number && value instanceof Comparable;
    }

    public static String text(Object scalar) {
        if (scalar instanceof Date date) {
            // Its own text depends on the time zone of the process.
            return String.valueOf(date.getTime());
        }
        return scalar instanceof BigDecimal number ? number.stripTrailingZeros().toPlainString() : scalar.toString();
    }

    public static String hash(Stream<?> parts, int chars) {
        byte[] text = parts.map(CapturedValues::text).collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().formatHex(BranchScope.sha256().digest(text), 0, chars / 2);
    }
}
