package io.holdfast.agent.declaration;

import io.holdfast.agent.hook.Members;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares a value with what the client's JSON library makes of it. */
final class RoundTrip {

    /** Clients before 2.0 call fastjson directly. Both classes have the same methods. */
    private static final Class<?> JSON = Stream
            .of("org.apache.seata.integration.tx.api.util.JsonUtil", "io.seata.integration.tx.api.util.JsonUtil",
                    "com.alibaba.fastjson.JSON")
            .map(Types::find).filter(Optional::isPresent).findFirst().flatMap(found -> found)
            .orElseThrow(() -> new IllegalStateException("Holdfast agent: the client has no known JSON library"));

    private final Set<Object> ancestors = Collections.newSetFromMap(new IdentityHashMap<>());

    private RoundTrip() {
    }

    static String write(Object value) {
        return (String) Members.get(JSON, "toJSONString", value);
    }

    static <T> T read(String json, Class<T> type) {
        return type.cast(Members.get(JSON, "parseObject", json, type));
    }

    /** Whether phase 2 can recover the value. Its type may differ, because a wrong cast is not silent. */
    static boolean preserves(@Nullable Object value, @Nullable Object read) {
        try {
            return new RoundTrip().isSame(value, read);
        } catch (RuntimeException e) {
            // The library cannot convert it back.
            return false;
        }
    }

    private boolean isSame(@Nullable Object value, @Nullable Object read) {
        if (value == null || read == null) {
            return value == null && read == null;
        }
        if (value instanceof Number && read instanceof Number) {
            return new BigDecimal(value.toString()).compareTo(new BigDecimal(read.toString())) == 0;
        }
        if (!ancestors.add(value)) {
            return value.getClass().isInstance(read);
        }
        boolean isSame = hasSameContent(value, read);
        ancestors.remove(value);
        return isSame;
    }

    private boolean hasSameContent(Object value, Object read) {
        if (value instanceof Map) {
            Map<String, @Nullable Object> byText = new HashMap<>();
            ((Map<?, ?>) read).forEach((key, element) -> byText.put(String.valueOf(key), element));
            return ((Map<?, ?>) value).entrySet().stream()
                    .allMatch(entry -> isSame(entry.getValue(), byText.get(String.valueOf(entry.getKey()))));
        }
        if (value instanceof Set && read instanceof Set) {
            return ((Set<?>) value).size() == ((Set<?>) read).size() && ((Set<?>) value).stream()
                    .allMatch(element -> ((Set<?>) read).stream().anyMatch(other -> isSame(element, other)));
        }
        if (value instanceof Collection) {
            return hasSameElements(((Collection<?>) value).toArray(), ((Collection<?>) read).toArray());
        }
        Class<?> type = value instanceof Enum ? ((Enum<?>) value).getDeclaringClass() : value.getClass();
        Object converted = type.isInstance(read) ? read : read(write(read), type);
        if (type.isArray()) {
            return hasSameElements(value, converted);
        }
        if (type.isEnum() || type.getName().startsWith("java.")) {
            return value.equals(converted);
        }
        // The equals method of an entity often compares only its key.
        return Types.instanceFieldsOf(type).stream().filter(field -> !Modifier.isTransient(field.getModifiers()))
                .map(Field::getName)
                .allMatch(name -> isSame(Members.field(value, name), Members.field(converted, name)));
    }

    private boolean hasSameElements(Object array, Object other) {
        return Array.getLength(array) == Array.getLength(other) && IntStream.range(0, Array.getLength(array))
                .allMatch(i -> isSame(Array.get(array, i), Array.get(other, i)));
    }
}
