package io.holdfast.client.internal.trace;

import io.holdfast.client.internal.link.TraceContext;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.baggage.Baggage;
import io.opentelemetry.api.baggage.propagation.W3CBaggagePropagator;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TracerProvider;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Traces with the OpenTelemetry API. Load this class only if the application has that library. */
public final class OpenTelemetryTracer implements Tracer {

    private static final String INSTRUMENTATION = "io.holdfast.client";
    /** The coordinator reads the W3C formats, whichever propagators the application uses. */
    private static final TextMapPropagator W3C = TextMapPropagator.composite(W3CTraceContextPropagator.getInstance(),
            W3CBaggagePropagator.getInstance());
    private static final TextMapGetter<Map<String, String>> HEADERS = new TextMapGetter<>() {
        @Override
        public Iterable<String> keys(Map<String, String> headers) {
            return headers.keySet();
        }

        @Override
        public @Nullable String get(@Nullable Map<String, String> headers, String name) {
            return headers == null ? null : headers.get(name);
        }
    };

    private final io.opentelemetry.api.trace.Tracer tracer;
    private final boolean isNoop;

    public OpenTelemetryTracer(OpenTelemetry openTelemetry) {
        this.tracer = openTelemetry.getTracer(INSTRUMENTATION);
        this.isNoop = tracer.equals(TracerProvider.noop().get(INSTRUMENTATION));
    }

    /** A no-op instance still propagates a span that another instance has made current. */
    @Override
    public boolean isEnabled() {
        return !isNoop || io.opentelemetry.api.trace.Span.current().getSpanContext().isValid();
    }

    @Override
    public TraceContext current() {
        Map<String, String> headers = new HashMap<>();
        W3C.inject(Context.current(), headers, (carrier, name, value) -> headers.put(name, value));
        return TraceContext.of(headers::get);
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // the returned span closes the scope
    public Span open(SpanInfo info) {
        Context parent = W3C.extract(Context.current(), info.parent().headers(), HEADERS);
        parent = parent
                .with(Baggage.fromContext(parent).toBuilder().put(SpanInfo.CORRELATION_ID, info.correlationId())
                        .build());
        var builder = tracer.spanBuilder(info.name()).setParent(parent)
                .setSpanKind(info.kind() == SpanInfo.Kind.DELIVERY ? SpanKind.SERVER : SpanKind.INTERNAL)
                .setAttribute(SpanInfo.TYPE, info.type()).setAttribute(SpanInfo.PHASE, info.phase())
                .setAttribute(SpanInfo.ID, info.gid()).setAttribute(SpanInfo.CORRELATION_ID, info.correlationId());
        if (!info.branchId().isEmpty()) {
            builder.setAttribute(SpanInfo.BRANCH_ID, info.branchId());
        }
        var span = builder.startSpan();
        Scope scope = parent.with(span).makeCurrent();
        return error -> {
            try (scope) {
                if (error != null) {
                    span.setStatus(StatusCode.ERROR).recordException(error);
                }
            } finally {
                span.end();
            }
        };
    }
}
