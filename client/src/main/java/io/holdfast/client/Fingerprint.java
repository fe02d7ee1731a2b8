package io.holdfast.client;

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
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the input of a body: the arguments of its method, or what its lambda has captured. Only values count. An object with an
 * {@code id} counts by that alone, and a service not at all, because their state may change between two attempts. For Holdfast's own modules.
 */
public final class Fingerprint {

    private static final int MAX_DEPTH = 4;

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
        try {
            return Arrays.asList(type.getMethod("getId").invoke(value));
        } catch (ReflectiveOperationException withoutId) {
            return type.isHidden() || type.isAnonymousClass() || hasEquals(type) ? fields(value) : List.of();
        }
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
