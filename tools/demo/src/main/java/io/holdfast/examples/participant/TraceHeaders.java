package io.holdfast.examples.participant;

import com.linecorp.armeria.common.RequestHeaders;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The trace headers of a call. The services have no tracing library, so they forward these to the transactions that they begin.
 *
 * @param values by header name
 */
public record TraceHeaders(Map<String, String> values) {

    private static final List<String> NAMES = List.of("traceparent", "tracestate", "baggage", "x-trace-id");
    private static final Pattern CORRELATION_ID = Pattern.compile("(?:^|,) *txn\\.correlation_id=([^,; ]+)");

    static TraceHeaders of(RequestHeaders request) {
        return new TraceHeaders(NAMES.stream().filter(request::contains)
                .collect(Collectors.toUnmodifiableMap(name -> name, name -> request.get(name, ""))));
    }

    /** Returns the gid of the outermost transaction, or {@code gid} if the baggage names none. */
    String correlationId(String gid) {
        Matcher member = CORRELATION_ID.matcher(values.getOrDefault("baggage", ""));
        try {
            return member.find() ? URLDecoder.decode(member.group(1), StandardCharsets.UTF_8) : gid;
        } catch (IllegalArgumentException malformed) {
            return gid;
        }
    }
}
