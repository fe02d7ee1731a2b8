package io.holdfast.runtime.trace;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.TraceId;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.data.LinkData;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.opentelemetry.sdk.trace.samplers.SamplingResult;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Samples a trace whose id is an {@code X-Trace-ID} by a hash of that id. Ratio samplers expect random bits, where a UUID has fixed ones
 * and a counter has zeros.
 */
record RequestIdSampler(Sampler configured) implements Sampler {

    private static final ScopedValue<String> REQUEST_ID = ScopedValue.newInstance();

    static Span start(SpanBuilder span, String requestId) {
        return requestId.isEmpty() ? span.startSpan() : ScopedValue.where(REQUEST_ID, requestId).call(span::startSpan);
    }

    @Override
    public SamplingResult shouldSample(Context parent, String traceId, String name, SpanKind kind,
            Attributes attributes, List<LinkData> links) {
        boolean isRequestId = traceId.equalsIgnoreCase(REQUEST_ID.orElse(""))
                && !Span.fromContext(parent).getSpanContext().getTraceFlags().isTraceIdRandom();
        return configured.shouldSample(parent, isRequestId ? hashed(traceId) : traceId, name, kind, attributes, links);
    }

    private static String hashed(String traceId) {
        SplittableRandom bits = new SplittableRandom(traceId.hashCode());
        return TraceId.fromLongs(bits.nextLong(), bits.nextLong());
    }

    @Override
    public String getDescription() {
        return configured.getDescription();
    }
}
