package io.holdfast.client.internal.workflow;

import io.holdfast.client.internal.caller.Fingerprint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The values of thread-locals before a step. The step must leave them unchanged, because a later run skips it. For one thread. */
final class ThreadLocalValues {

    private final List<Value<?>> values;

    private record Value<T>(ThreadLocal<T> variable, @Nullable T value, @Nullable Object content) {

        static <T> Value<T> of(ThreadLocal<T> variable) {
            T value = variable.get();
            return new Value<>(variable, value, contentOf(value));
        }

        /** Otherwise the next attempt on this thread would find no change. */
        boolean revert() {
            if (Objects.equals(content, contentOf(variable.get()))) {
                return false;
            }
            if (value != null && Objects.equals(content, contentOf(value))) {
                variable.set(value);
            } else {
                variable.remove();
            }
            return true;
        }
    }

    ThreadLocalValues(List<ThreadLocal<?>> variables) {
        values = variables.stream().<Value<?>>map(Value::of).toList();
    }

    /** An empty container counts as no value. Other objects of the JDK are buffers or values. */
    private static @Nullable Object contentOf(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.isEmpty() ? null : new HashMap<>(map);
        }
        if (value instanceof Collection<?> items) {
            return items.isEmpty() ? null : new ArrayList<>(items);
        }
        return value == null || value.getClass().getName().startsWith("java.") ? value : Fingerprint.fields(value);
    }

    /** Reverts the changes since then, and returns whether there were any. */
    boolean revert() {
        return values.stream().map(Value::revert).reduce(false, Boolean::logicalOr);
    }
}
