package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.value.Equivalence;
import io.holdfast.agent.value.Portability;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds out what a recovery would read from the engine's log. */
final class LogFormat {

    static final String ALLOWLIST_ADVICE = "Since Seata 2.7, the log reads your own classes only if they are in seata.json.allowlist";

    private final @Nullable Object serializer;

    /** @param serializer null for an engine without Seata's log */
    LogFormat(@Nullable Object serializer) {
        this.serializer = serializer;
    }

    private String write(Object value) {
        return serializer == null ? "" : (String) Members.get(serializer, "serialize", value);
    }

    boolean canRead(Object value) {
        return readBack(value) != null;
    }

    boolean preserves(Object value) {
        return serializer == null
                || Equivalence.EXACT.holds(value, readBack(value)) && Portability.holds(value, this::write);
    }

    /** A serializer can treat the value of a map differently. */
    boolean preservesVariable(String name, Object value) {
        return preserves(variable(name, value));
    }

    /** For a value that the log preserves. */
    Object copyVariable(Object value) {
        return ((Map<?, ?>) Objects.requireNonNull(readBack(variable("copy", value)))).values().iterator().next();
    }

    /** Changes when one of the values is modified, also in a field that the log omits. */
    String fingerprint(List<Object> values) {
        return write(values) + values.stream().map(value -> value == null || preservesVariable("value", value))
                .collect(Collectors.toList());
    }

    private static Map<String, Object> variable(String name, Object value) {
        return new HashMap<>(Collections.singletonMap(name, value));
    }

    /** Null if the log cannot hold the value. The parser's exception is dropped, because it quotes business data. */
    private @Nullable Object readBack(Object value) {
        if (serializer == null || value instanceof Boolean) {
            return value;
        }
        try {
            return Equivalence.isPlainData(value) ? Members.call(serializer, "deserialize", write(value)) : null;
        } catch (RuntimeException | StackOverflowError e) {
            return null;
        }
    }
}
