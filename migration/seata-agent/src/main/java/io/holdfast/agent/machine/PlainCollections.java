package io.holdfast.agent.machine;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Fastjson reads collections into classes of its own, whose text differs from that of the original value. */
final class PlainCollections {
    private PlainCollections() {
    }

    /** Returns the value with a collection class of the JDK, if the parameter admits that. */
    static @Nullable Object forParameter(@Nullable Object value, Class<?> type) {
        if (value == null || !value.getClass().getName().startsWith("com.alibaba.fastjson") || type == Object.class) {
            return value;
        }
        if (value instanceof List && type.isAssignableFrom(ArrayList.class)) {
            return ((List<?>) value).stream().map(element -> forParameter(element, List.class))
                    .collect(Collectors.toCollection(ArrayList::new));
        }
        return value instanceof Map && type.isAssignableFrom(LinkedHashMap.class)
                ? new LinkedHashMap<>((Map<?, ?>) value)
                : value;
    }
}
