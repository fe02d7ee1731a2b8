package io.holdfast.runtime.trace;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.sdk.trace.IdGenerator;

/** Generates random ids, but lets a root span use a given trace id, such as one from {@code X-Trace-ID}. */
final class RootIds implements IdGenerator {

    private static final ScopedValue<String> TRACE_ID = ScopedValue.newInstance();

    static Span startRoot(SpanBuilder span, String traceId, String requestId) {
        return ScopedValue.where(TRACE_ID, traceId).call(() -> RequestIdSampler.start(span.setNoParent(), requestId));
    }

    @Override
    public String generateTraceId() {
        return TRACE_ID.isBound() ? TRACE_ID.get() : IdGenerator.random().generateTraceId();
    }

    @Override
    public String generateSpanId() {
        return IdGenerator.random().generateSpanId();
    }
}
