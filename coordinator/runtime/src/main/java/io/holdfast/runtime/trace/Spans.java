package io.holdfast.runtime.trace;

import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes;
import io.holdfast.core.Transaction;
import io.holdfast.runtime.call.Baggage;
import io.holdfast.runtime.call.TraceContext;
import io.holdfast.runtime.call.Traceparent;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import java.time.InstantSource;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Starts spans at the right place in the trace of their transaction. Thread-safe. */
final class Spans {

    /** Backends consider a trace complete after about this time. */
    private static final long LATE_MILLIS = 60_000;
    private static final long SHUTDOWN_MILLIS = 2_000;

    private final SdkTracerProvider provider;
    private final Tracer tracer;
    private final InstantSource clock;
    /** Whether the sampler drops every child of an unsampled span. */
    private final boolean followsParent;

    Spans(SdkTracerProvider provider, InstantSource clock) {
        // The specification fixes this description.
        this.followsParent = provider.getSampler().getDescription().contains("ParentBased");
        this.provider = provider;
        this.tracer = provider.get("io.holdfast.server");
        this.clock = clock;
    }

    /** Whether the sampler is certain to drop a span of this transaction, so that it need not be created. */
    boolean isUnsampled(TraceContext caller, Transaction transaction) {
        return followsParent && isUnsampled(transaction.terms().attributes().traceparent())
                && (caller.traceparent().isEmpty() || isUnsampled(caller.traceparent()));
    }

    private static boolean isUnsampled(String traceparent) {
        Traceparent ids = Traceparent.parse(traceparent);
        return ids != null && !ids.flags().isSampled();
    }

    SpanBuilder builder(String name, SpanKind kind) {
        return tracer.spanBuilder(name).setSpanKind(kind).setNoParent();
    }

    /** Starts a child of {@code parent}, or a root if that identifies no span. */
    Span start(SpanBuilder span, TraceContext parent) {
        Traceparent ids = Traceparent.parse(parent.traceparent());
        return ids != null && ids.isGenerated()
                ? RootIds.startRoot(span, ids.traceId(), parent.requestId())
                : startChild(span, parent.span(), parent.requestId());
    }

    /** Starts a child of the caller's span, or else of the begin span. A span in another trace is linked to the begin span. */
    Span start(SpanBuilder span, TraceContext caller, Transaction transaction) {
        TraceContext begin = TraceContext.of(transaction.terms().attributes());
        SpanContext callerSpan = spanOf(caller);
        if (!callerSpan.isValid() && clock.millis() - transaction.terms().createdWallMillis() <= LATE_MILLIS) {
            return start(span, begin);
        }
        SpanContext beginSpan = spanOf(begin);
        if (beginSpan.isValid() && !beginSpan.getTraceId().equals(callerSpan.getTraceId())) {
            span.addLink(beginSpan);
        }
        return startChild(span, callerSpan, begin.requestId());
    }

    private static Span startChild(SpanBuilder span, SpanContext parent, String requestId) {
        return RequestIdSampler.start(span.setParent(Context.root().with(Span.wrap(parent))), requestId);
    }

    /** Returns the invalid context if {@code context} identifies no span. */
    static SpanContext spanOf(TraceContext context) {
        Traceparent ids = Traceparent.parse(context.traceparent());
        return ids == null || ids.isGenerated()
                ? SpanContext.getInvalid()
                : context.span();
    }

    static String traceparent(Span span) {
        return Traceparent.of(span.getSpanContext()).header();
    }

    static void describe(Span span, String phase, Transaction transaction) {
        describe(span, phase, transaction.gid(), transaction.kind(), transaction.terms().attributes());
        if (!transaction.reason().isEmpty()) {
            span.setAttribute("txn.reason", transaction.reason());
        }
    }

    static void describe(Span span, String phase, String gid, TransactionKind kind, Attributes attributes) {
        if (span.isRecording()) {
            span.setAttribute("txn.type", kind.wireName()).setAttribute("txn.id", gid).setAttribute("txn.phase", phase)
                    .setAttribute(Baggage.CORRELATION_ID,
                            Baggage.correlationId(TraceContext.of(attributes).baggage(), gid));
        }
    }

    static void fail(Span span, Enum<?> type) {
        span.setStatus(StatusCode.ERROR).setAttribute("error.type", type.name().toLowerCase(Locale.ROOT));
    }

    void close() {
        provider.shutdown().join(SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS);
    }
}
