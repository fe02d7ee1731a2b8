package io.holdfast.cli.client;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The path of a request with its encoded parameters. */
public record Query(String text) {

    /** Encodes a segment of a path or the value of a parameter. */
    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Adds a parameter, unless its value is null. */
    public Query with(String name, @Nullable Object value) {
        return value == null
                ? this
                : new Query(text + (text.contains("?") ? "&" : "?") + name + "=" + encoded(value.toString()));
    }

    /** Repeats a parameter for each value. */
    public Query withEach(String name, Collection<?> values) {
        Query query = this;
        for (Object value : values) {
            query = query.with(name, value);
        }
        return query;
    }
}
