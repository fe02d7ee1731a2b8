package io.holdfast.runtime.call;

import io.opentelemetry.api.baggage.Baggage;
import io.opentelemetry.api.baggage.propagation.W3CBaggagePropagator;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.util.Map;

/** Converts between header values and OpenTelemetry's types with its W3C propagators, which need no SDK. */
final class W3cFormats {

    private static final TextMapPropagator TRACE = W3CTraceContextPropagator.getInstance();
    private static final TextMapPropagator BAGGAGE = W3CBaggagePropagator.getInstance();
    private static final TextMapGetter<Map<String, String>> HEADERS = (headers,
            name) -> headers == null ? null : headers.get(name);

    private W3cFormats() {
    }

    /** Returns the invalid context for a malformed traceparent, and omits a malformed trace state. */
    static SpanContext readSpan(String traceparent, String tracestate) {
        return Span.fromContext(TRACE.extract(Context.root(),
                Map.of(Traceparent.HEADER, traceparent, TraceContext.TRACESTATE, tracestate), HEADERS))
                .getSpanContext();
    }

    /** Omits malformed members. */
    static Baggage readBaggage(String header) {
        return Baggage.fromContext(BAGGAGE.extract(Context.root(), Map.of("baggage", header), HEADERS));
    }

    /** @param name {@code traceparent} or {@code tracestate} */
    static String write(SpanContext span, String name) {
        return write(TRACE, Context.root().with(Span.wrap(span)), name);
    }

    static String write(Baggage baggage) {
        return write(BAGGAGE, Context.root().with(baggage), "baggage");
    }

    private static String write(TextMapPropagator propagator, Context context, String name) {
        String[] written = {""};
        propagator.inject(context, written, (_, header, value) -> {
            if (header.equals(name)) {
                written[0] = value;
            }
        });
        return written[0];
    }
}
