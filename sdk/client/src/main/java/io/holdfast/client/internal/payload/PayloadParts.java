package io.holdfast.client.internal.payload;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Takes the objects of a payload apart. */
public final class PayloadParts {
    private PayloadParts() {
    }

    /** The value and each object within it. */
    static Set<Object> of(@Nullable Object value) {
        Set<Object> parts = Collections.newSetFromMap(new IdentityHashMap<>());
        List<@Nullable Object> reached = new ArrayList<>();
        reached.add(value);
        for (int next = 0; next < reached.size(); next++) {
            Object part = reached.get(next);
            if (part != null && parts.add(part)) {
                reached.addAll(contentOf(part));
                reached.addAll(fieldsOf(part).values());
            }
        }
        return parts;
    }

    /** The values of the fields that are serialized. */
    public static Map<Field, @Nullable Object> fieldsOf(Object part) {
        Map<Field, @Nullable Object> values = new LinkedHashMap<>();
        if (!(part instanceof Collection || part instanceof Map || part instanceof Enum)) {
            PayloadComparison.fields(part.getClass()).forEach(field -> values.put(field, valueOf(field, part)));
        }
        return values;
    }

    /** Null if the module of the class does not open its package. */
    static @Nullable Object valueOf(Field field, Object owner) {
        try {
            return PayloadComparison.read(field, owner);
        } catch (IllegalAccessException closed) {
            return null;
        }
    }

    /** What a container or a mutable value of the JDK holds now. */
    @SuppressWarnings("JavaUtilDate") // payloads may contain one
    public static List<?> contentOf(Object part) {
        if (part instanceof Map<?, ?> map) {
            return Stream.concat(map.keySet().stream(), map.values().stream()).toList();
        }
        if (part instanceof Optional<?> optional) {
            return optional.stream().toList();
        }
        if (part instanceof AtomicReference<?> reference) {
            return Collections.singletonList(reference.get());
        }
        if (part instanceof Map.Entry<?, ?> entry) {
            return Arrays.asList(entry.getKey(), entry.getValue());
        }
        if (part instanceof Appendable || part.getClass().getPackageName().equals("java.util.concurrent.atomic")) {
            return List.of(part.toString());
        }
        if (part instanceof Date date) {
            return List.of(date.getTime());
        }
        return part instanceof Collection<?> elements
                ? new ArrayList<>(elements)
                : part.getClass().isArray() ? PayloadComparison.elementsOf(part) : List.of();
    }

    public static String nameOf(Field field) {
        return field.getDeclaringClass().getSimpleName() + "." + field.getName();
    }

}
