package io.holdfast.runtime.trace;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.data.LinkData;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.opentelemetry.sdk.trace.samplers.SamplingResult;
import java.util.List;

/** Samples a linked root span as if it were a child of the linked span, so that a sampled transaction keeps its late attempts. */
record LinkSampler(Sampler configured) implements Sampler {

    @Override
    public SamplingResult shouldSample(Context parent, String traceId, String name, SpanKind kind,
            Attributes attributes, List<LinkData> links) {
        if (links.isEmpty() || Span.fromContext(parent).getSpanContext().isValid()) {
            return configured.shouldSample(parent, traceId, name, kind, attributes, links);
        }
        SpanContext linked = links.getFirst().getSpanContext();
        return configured.shouldSample(parent.with(Span.wrap(linked)), linked.getTraceId(), name, kind, attributes,
                links);
    }

    @Override
    public String getDescription() {
        return "LinkSampler{" + configured.getDescription() + "}";
    }
}
