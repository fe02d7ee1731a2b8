package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.value.Equivalence;
import java.util.Collections;
import java.util.HashMap;
import org.jspecify.annotations.Nullable;

/** Finds out what a recovery would read from the engine's log. */
final class LogFormat {

    private final @Nullable Object serializer;

    /** @param serializer null for an engine without Seata's log */
    LogFormat(@Nullable Object serializer) {
        this.serializer = serializer;
    }

    String write(Object value) {
        return serializer == null ? "" : (String) Members.get(serializer, "serialize", value);
    }

    boolean canRead(Object value) {
        return readBack(value) != null;
    }

    boolean preserves(Object value) {
        return serializer == null || Equivalence.EXACT.holds(value, readBack(value));
    }

    /** A serializer can treat the value of a map differently. */
    boolean preservesVariable(String name, Object value) {
        return preserves(new HashMap<>(Collections.singletonMap(name, value)));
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
