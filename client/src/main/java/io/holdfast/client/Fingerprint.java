package io.holdfast.client;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.time.temporal.TemporalAccessor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the input of a body: the arguments of its method, or what its lambda has captured. Only values count. An entity counts by its id
 * alone, and a service not at all, because their state may change between two attempts. For Holdfast's own modules.
 */
public final class Fingerprint {

    private static final int MAX_DEPTH = 8;
    private static final Set<String> ENTITY_ANNOTATIONS = Set.of("Entity", "Table", "TableName", "Document");
    private static final Set<String> DATA_PACKAGES = Set.of("java.lang", "java.math", "java.time", "java.util");

    private Fingerprint() {
    }

    /** Makes a plan use these values instead of what its body has captured. */
    public static void assign(Tcc plan, List<?> input) {
        if (plan instanceof TccPlan own) {
            own.identifyBy(input);
        }
    }

    static String of(Object input) {
        return UUID.nameUUIDFromBytes(describe(input, 0).getBytes(StandardCharsets.UTF_8)).toString();
    }

    private static String describe(@Nullable Object value, int depth) {
        if (value == null || value instanceof String || value instanceof Boolean || value instanceof Character
                || value instanceof Enum || value instanceof UUID || value instanceof TemporalAccessor
                || value instanceof Number && !value.getClass().getName().contains(".atomic.")) {
            return String.valueOf(value);
        }
        if (depth == MAX_DEPTH) {
            return "";
        }
        Stream<String> parts = parts(value).stream().map(part -> describe(part, depth + 1))
                .filter(part -> !part.isEmpty());
        List<String> described = (value instanceof Set || value instanceof Map ? parts.sorted() : parts).toList();
        return described.isEmpty() ? "" : described.toString();
    }

    private static List<?> parts(Object value) {
        if (value instanceof List<?> || value instanceof Set<?>) {
            return new ArrayList<>((Collection<?>) value);
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream().map(entry -> Arrays.asList(entry.getKey(), entry.getValue())).toList();
        }
        Class<?> type = value.getClass();
        if (type.isArray()) {
            return IntStream.range(0, Array.getLength(value)).mapToObj(i -> Array.get(value, i)).toList();
        }
        if (value instanceof Optional<?> optional) {
            return optional.stream().toList();
        }
        if (type.isHidden() || type.isAnonymousClass()) {
            // The object in which a lambda is written is a service, whatever its fields are.
            return fields(value).stream().filter(captured -> !type.getNestHost().isInstance(captured)).toList();
        }
        return !isEntity(type) && (hasEquals(type) || hasOnlyData(type)) ? fields(value) : idOf(value);
    }

    private static List<?> idOf(Object value) {
        try {
            return Arrays.asList(value.getClass().getMethod("getId").invoke(value));
        } catch (ReflectiveOperationException withoutId) {
            return List.of();
        }
    }

    private static boolean isEntity(Class<?> type) {
        return Stream.of(type.getAnnotations())
                .anyMatch(annotation -> ENTITY_ANNOTATIONS.contains(annotation.annotationType().getSimpleName()));
    }

    /** Whether it has no collaborators. */
    private static boolean hasOnlyData(Class<?> type) {
        return Stream.of(type.getDeclaredFields()).filter(field -> !Modifier.isStatic(field.getModifiers()))
                .map(Field::getType).allMatch(field -> field.isPrimitive() || field.isArray() || field.isEnum()
                        || field.isRecord() || DATA_PACKAGES.contains(field.getPackageName())
                        || !field.isInterface() && hasEquals(field));
    }

    private static boolean hasEquals(Class<?> type) {
        return Stream.of(type.getDeclaredMethods()).anyMatch(method -> method.getName().equals("equals"));
    }

    static List<@Nullable Object> fields(Object value) {
        List<@Nullable Object> values = new ArrayList<>();
        for (Field field : Stream.of(value.getClass().getDeclaredFields()).sorted(Comparator.comparing(Field::getName))
                .toList()) {
            try {
                if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                    values.add(field.get(value));
                }
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
        return values;
    }
}
