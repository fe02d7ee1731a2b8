package io.holdfast.agent.value;

import io.holdfast.agent.hook.Members;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds fields that an initializer would set instead of the JSON parser. They survive a round trip here, but can differ on another thread, host or
 * day.
 */
final class Initializers {

    private Initializers() {
    }

    /** @param value plain data, of which {@code json} is the stored form */
    static boolean affect(Object value, String json) {
        String names = normalize(json);
        return Equivalence.beans(value).anyMatch(bean -> affectFieldsOf(bean, names));
    }

    /** Covers the naming strategies of JSON libraries. */
    private static String normalize(String text) {
        return text.replace("_", "").replace("-", "").toLowerCase(Locale.ROOT).replace("\"is", "\"");
    }

    private static boolean affectFieldsOf(Object bean, String storedNames) {
        List<Field> readOnly = Equivalence.fields(bean.getClass())
                .filter(field -> hasData(bean, field)
                        && !(isWritable(bean, field) && storedNames.contains(normalize('"' + field.getName() + '"'))))
                .collect(Collectors.toList());
        if (readOnly.isEmpty()) {
            return false;
        }
        try {
            Constructor<?> constructor = bean.getClass().getDeclaredConstructor();
            constructor.setAccessible(true);
            Object blank = constructor.newInstance();
            return readOnly.stream().anyMatch(field -> hasData(blank, field));
        } catch (ReflectiveOperationException e) {
            // The parser then passes the fields to another constructor.
            return Stream.of(bean.getClass().getDeclaredConstructors())
                    .allMatch(each -> each.getParameterCount() < readOnly.size());
        }
    }

    private static boolean isWritable(Object bean, Field field) {
        int modifiers = field.getModifiers();
        return !Modifier.isTransient(modifiers) && !Modifier.isFinal(modifiers) && (Modifier.isPublic(modifiers)
                || Stream.of(field.getName(), field.getName().replaceFirst("^(is|_)(?=.)", ""))
                        .anyMatch(name -> Members.has(bean, "set" + name)
                                || Members.has(bean,
                                        "set" + Character.toUpperCase(name.charAt(0)) + name.substring(1))));
    }

    /** Excludes defaults, empty collections, locks, the fields of bytecode enhancers, and transient collaborators such as loggers. */
    private static boolean hasData(Object bean, Field field) {
        Object value = Members.read(bean, field);
        if (value == null || value instanceof Lock || value.getClass() == Object.class
                || field.getName().contains("$")) {
            return false;
        }
        if (field.getType().isPrimitive()) {
            return !value.equals(Array.get(Array.newInstance(field.getType(), 1), 0));
        }
        if (value instanceof Map) {
            return !((Map<?, ?>) value).isEmpty();
        }
        return value instanceof Collection
                ? !((Collection<?>) value).isEmpty()
                : value instanceof Comparable || !Modifier.isTransient(field.getModifiers());
    }
}
