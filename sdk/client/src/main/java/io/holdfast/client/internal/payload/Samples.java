package io.holdfast.client.internal.payload;

import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes up a value of a payload type. */
public final class Samples {

    private static final int MAX_DEPTH = 4;
    private static final List<String> JSON = List.of("1", "[1]", "[]", "{}", "\"2000-01-01\"",
            "\"2000-01-01T00:00:00\"", "\"00:00\"", "\"00000000-0000-0000-0000-000000000001\"", "\"EUR\"", "0");

    private Samples() {
    }

    /** Null if there is none. */
    public static @Nullable Object of(Type type) {
        return read(json(type, 0), type);
    }

    private static String json(Type type, int depth) {
        List<Field> fields = PayloadComparison.fields(Payloads.type(type).getRawClass());
        Stream<String> complete = fields.isEmpty() || depth == MAX_DEPTH
                ? Stream.empty()
                : Stream.of(fields.stream()
                        .map(part -> "\"" + part.getName() + "\":" + json(part.getGenericType(), depth + 1))
                        .collect(Collectors.joining(",", "{", "}")));
        return Stream.concat(complete, JSON.stream()).filter(json -> read(json, type) != null).findFirst()
                .orElse("null");
    }

    private static @Nullable Object read(String json, Type type) {
        try {
            return Payloads.read(json.getBytes(StandardCharsets.UTF_8), Payloads.type(type));
        } catch (IllegalArgumentException otherKind) {
            return null;
        }
    }
}
