package io.holdfast.migration.settings;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.migration.json.JsonCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The values of a request that the rules match. */
public record RoutingKeys(String key, @Nullable String merchant, @Nullable String domain) {

    /** The first request of a transaction. */
    public interface FirstRequest {
        RequestHeaders headers();

        String gid();

        boolean preparesWorkflow();

        /** Returns a field of the body, or a missing node. */
        JsonNode field(String name);
    }

    public static RoutingKeys of(Keys sources, FirstRequest call) {
        return new RoutingKeys(Objects.requireNonNullElse(first(sources.key(), call), call.gid()),
                first(sources.merchant(), call), first(sources.domain(), call));
    }

    public static @Nullable String first(List<KeySource> sources, FirstRequest call) {
        return sources.stream().flatMap(source -> values(source, call)).map(String::strip)
                .filter(value -> !value.isEmpty()).findFirst().orElse(null);
    }

    private static Stream<String> values(KeySource source, FirstRequest call) {
        return switch (source) {
            case KeySource.Header(String name) ->
                Stream.concat(call.headers().getAll(name.toLowerCase(Locale.ROOT)).stream(),
                        call.field("branch_headers").propertyStream()
                                .filter(header -> header.getKey().equalsIgnoreCase(name))
                                .map(header -> text(header.getValue())));
            case KeySource.Query(String name) -> urls(call).map(url -> query(url).get(name, ""));
            case KeySource.Gid(Pattern pattern) -> pattern.matcher(call.gid()).results().limit(1)
                    .flatMap(match -> Stream.ofNullable(match.group(match.groupCount())));
            case KeySource.Payload(List<String> path) -> payloads(call).map(payload -> at(payload, path));
        };
    }

    /** dtm's clients append to the server's address, so they can put a query only into the addresses of their participants. */
    private static Stream<String> urls(FirstRequest call) {
        return Stream.concat(Stream.of(call.headers().path(), text(call.field("query_prepared"))),
                call.field("steps").valueStream().map(step -> text(step.path("action"))));
    }

    private static Stream<JsonNode> payloads(FirstRequest call) {
        JsonNode custom = parsed(call.field("custom_data"));
        return Stream.concat(
                Stream.concat(call.field("payloads").valueStream(),
                        call.field("steps").valueStream().map(step -> step.path("data"))).map(RoutingKeys::parsed),
                Stream.of(call.preparesWorkflow() ? binary(custom.path("data")) : custom));
    }

    private static JsonNode parsed(JsonNode payload) {
        return payload.isBinary()
                ? binary(payload)
                : JsonCodec.readOrMissing(payload.asText().getBytes(StandardCharsets.UTF_8));
    }

    /** Parses JSON that is given as bytes or in Base64. */
    private static JsonNode binary(JsonNode payload) {
        try {
            byte[] bytes = payload.binaryValue();
            return bytes == null ? MissingNode.getInstance() : JsonCodec.readOrMissing(bytes);
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    private static String at(JsonNode payload, List<String> path) {
        JsonNode node = payload;
        for (String name : path) {
            node = node.isArray() ? node.at("/" + name) : node.path(name);
        }
        return text(node);
    }

    private static String text(JsonNode node) {
        return node.isNull() ? "" : node.asText();
    }

    /** Returns the query parameters of a path or URL. */
    public static QueryParams query(String url) {
        int start = url.indexOf('?');
        return start < 0 ? QueryParams.of() : QueryParams.fromQueryString(url.substring(start + 1));
    }
}
