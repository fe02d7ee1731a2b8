package io.holdfast.agent.declaration;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.value.Equivalence;
import io.holdfast.agent.value.Portability;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares a value with what the client's JSON library makes of it. */
final class RoundTrip {

    /** Clients before 2.0 call fastjson directly. All these classes have the same methods, and 2.7 no longer uses the second. */
    private static final Class<?> JSON = Stream
            .of("org.apache.seata.common.json.JsonUtil", "org.apache.seata.integration.tx.api.util.JsonUtil",
                    "io.seata.integration.tx.api.util.JsonUtil",
                    "com.alibaba.fastjson.JSON")
            .map(Types::find).filter(Optional::isPresent).findFirst().flatMap(found -> found)
            .orElseThrow(() -> new IllegalStateException("Holdfast agent: the client has no known JSON library"));

    /** Empty for 1.4.2, whose applications convert values themselves. */
    private static final Optional<Class<?>> CONVERTER = Stream
            .of("org.apache.seata.integration.tx.api", "io.seata.integration.tx.api", "io.seata.rm.tcc")
            .map(module -> Types.find(module + ".interceptor.ActionContextUtil")).filter(Optional::isPresent)
            .findFirst().flatMap(found -> found)
            .filter(type -> Members.has(type, "convertActionContext"));

    private RoundTrip() {
    }

    static String write(Object value) {
        return (String) Members.get(JSON, "toJSONString", value);
    }

    static <T> T read(String json, Class<T> type) {
        return type.cast(Members.get(JSON, "parseObject", json, type));
    }

    /** Whether phase 2 recovers the value by its class. That converts no element or key, and a lookup of another type finds nothing. */
    static boolean preserves(@Nullable Object value, @Nullable Object read) {
        if (value == null || read == null || value instanceof String) {
            return Objects.equals(value, read);
        }
        try {
            Class<?> type = value instanceof Enum ? ((Enum<?>) value).getDeclaringClass() : Equivalence.kind(value);
            return Equivalence.EXACT.holds(value, type.isInstance(read) ? read : convert(read, type))
                    && Portability.holds(value, RoundTrip::write);
        } catch (RuntimeException e) {
            // The library cannot convert it back.
            return false;
        }
    }

    /** The client converts nothing for a type such as {@code Object} or {@code Serializable}, which admits the value as JSON has it. */
    static boolean changesAs(Class<?> declared, Object value) {
        if (declared.isPrimitive() || declared == String.class || declared == Equivalence.kind(value)) {
            return false;
        }
        Object read = read(write(Collections.singletonMap("value", value)), Map.class).get("value");
        return declared.isInstance(read) && !Equivalence.EXACT.holds(value, read);
    }

    private static @Nullable Object convert(Object stored, Class<?> type) {
        return CONVERTER.isPresent()
                ? Members.call(CONVERTER.get(), "convertActionContext", "", stored, type)
                : read(write(stored), type);
    }
}
