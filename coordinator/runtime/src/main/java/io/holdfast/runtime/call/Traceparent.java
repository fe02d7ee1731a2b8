package io.holdfast.runtime.call;

import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceId;
import io.opentelemetry.api.trace.TraceState;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The valid trace and span ids of a request. Malformed input never becomes one, so it is neither passed on nor logged. */
public record Traceparent(String traceId, String spanId, TraceFlags flags) {

    /** Names the request header of W3C. */
    public static final String HEADER = "traceparent";
    /** Names the older request header that carries a bare trace id. */
    public static final String TRACE_ID_HEADER = "x-trace-id";

    /** "holdfast" in ASCII. It is stored with transactions, so it must not change. */
    private static final String GENERATED_SPAN = "686f6c6466617374";

    /** The context in {@code header}; null if that is absent or not well-formed. */
    public static @Nullable Traceparent parse(@Nullable String header) {
        if (header == null || header.isEmpty()) {
            return null;
        }
        SpanContext span = W3cFormats.readSpan(header, "");
        return span.isValid() ? of(span) : null;
    }

    /** Clears unknown flags, as W3C requires. */
    public static Traceparent of(SpanContext span) {
        return new Traceparent(span.getTraceId(), span.getSpanId(), TraceFlags.builder().setSampled(span.isSampled())
                .setRandomTraceId(span.getTraceFlags().isTraceIdRandom()).build());
    }

    /**
     * The context of a request: its {@code traceparent} if well-formed, else its {@code X-Trace-ID} if that is 32 hex digits,
     * else a new one.
     */
    public static Traceparent of(@Nullable String traceparent, @Nullable String bareTraceId) {
        Traceparent given = parse(traceparent);
        if (given != null) {
            return given;
        }
        String traceId = bareTraceId == null ? "" : bareTraceId.toLowerCase(Locale.ROOT);
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return new Traceparent(
                TraceId.isValid(traceId)
                        ? traceId
                        : TraceId.fromLongs(random.nextLong(1, Long.MAX_VALUE), random.nextLong()),
                GENERATED_SPAN, TraceFlags.getSampled());
    }

    /** Whether the server generated this context for a request without one, so that no span has its id. */
    public boolean isGenerated() {
        return spanId.equals(GENERATED_SPAN);
    }

    /** The value of the header. */
    public String header() {
        return W3cFormats.write(SpanContext.create(traceId, spanId, flags, TraceState.getDefault()), HEADER);
    }
}
