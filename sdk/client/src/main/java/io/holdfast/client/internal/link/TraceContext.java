package io.holdfast.client.internal.link;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The values of the trace headers; empty where absent. A malformed or oversized value is dropped, so that it cannot cause a request to be
 * refused.
 */
public record TraceContext(String traceparent, String tracestate, String baggage, String xTraceId) {

    public static final TraceContext NONE = new TraceContext("", "", "", "");
    public static final String TRACEPARENT = "traceparent";
    /** Below the coordinator's limit for a header value. */
    public static final int MAX_BAGGAGE_CHARS = 2_048;

    private static final String TRACESTATE = "tracestate";
    private static final String BAGGAGE = "baggage";
    private static final String X_TRACE_ID = "x-trace-id";
    /** The length that W3C requires vendors to propagate. */
    private static final int MAX_TRACESTATE_CHARS = 512;
    private static final int MAX_ID_CHARS = 128;
    private static final int TRACE_ID_START = 3;
    private static final int TRACE_ID_END = 35;
    private static final int SPAN_ID_END = 52;
    private static final int TRACEPARENT_CHARS = 55;

    public TraceContext {
        traceparent = isTraceparent(traceparent) ? traceparent : "";
        tracestate = traceparent.isEmpty() ? "" : printable(tracestate, MAX_TRACESTATE_CHARS);
        baggage = printable(leadingMembers(baggage), MAX_BAGGAGE_CHARS);
        xTraceId = printable(xTraceId, MAX_ID_CHARS);
    }

    /** @param headers returns the value for a lowercase header name, or null */
    public static TraceContext of(Function<String, @Nullable String> headers) {
        return of(orEmpty(headers.apply(TRACEPARENT)), headers);
    }

    /** For protocols that carry {@code traceparent} separately from the other headers. */
    public static TraceContext of(String traceparent, Function<String, @Nullable String> headers) {
        return new TraceContext(traceparent, orEmpty(headers.apply(TRACESTATE)), orEmpty(headers.apply(BAGGAGE)),
                orEmpty(headers.apply(X_TRACE_ID)));
    }

    /** The headers that have a value, by lowercase name. */
    public Map<String, String> headers() {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(TRACEPARENT, traceparent);
        headers.put(TRACESTATE, tracestate);
        headers.put(BAGGAGE, baggage);
        headers.put(X_TRACE_ID, xTraceId);
        headers.values().removeIf(String::isEmpty);
        return headers;
    }

    /** Adds a gid to the baggage as the correlation id, unless it has one. */
    TraceContext correlated(String gid) {
        return new TraceContext(traceparent, tracestate,
                BaggageHeader.withCorrelationId(baggage, BaggageHeader.correlationId(baggage, gid)), xTraceId);
    }

    public boolean isEmpty() {
        return traceparent.isEmpty() && baggage.isEmpty() && xTraceId.isEmpty();
    }

    /** Empty without a {@code traceparent}. */
    public String traceId() {
        return traceparent.isEmpty() ? "" : traceparent.substring(TRACE_ID_START, TRACE_ID_END);
    }

    private static String orEmpty(@Nullable String value) {
        return value == null ? "" : value;
    }

    private static String leadingMembers(String baggage) {
        return baggage.length() <= MAX_BAGGAGE_CHARS
                ? baggage
                : baggage.substring(0, Math.max(0, baggage.lastIndexOf(',', MAX_BAGGAGE_CHARS)));
    }

    private static String printable(String value, int maxChars) {
        for (int i = 0; i < value.length(); i++) {
            if (i == maxChars || value.charAt(i) < ' ' || value.charAt(i) > '~') {
                return "";
            }
        }
        return value.strip();
    }

    private static boolean isTraceparent(String value) {
        return value.length() == TRACEPARENT_CHARS && value.startsWith("00")
                && isField(value, TRACE_ID_START, TRACE_ID_END) && isField(value, TRACE_ID_END + 1, SPAN_ID_END)
                && (value.endsWith("-00") || isField(value, SPAN_ID_END + 1, TRACEPARENT_CHARS));
    }

    /** Whether a range follows a hyphen and holds a nonzero lowercase hexadecimal number. */
    private static boolean isField(String value, int start, int end) {
        boolean isNonzero = false;
        for (int i = start; i < end; i++) {
            char c = value.charAt(i);
            if ((c < '0' || c > '9') && (c < 'a' || c > 'f')) {
                return false;
            }
            isNonzero |= c != '0';
        }
        return isNonzero && value.charAt(start - 1) == '-';
    }
}
