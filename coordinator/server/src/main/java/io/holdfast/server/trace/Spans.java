package io.holdfast.server.trace;

import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes;
import io.holdfast.core.Transaction;
import io.holdfast.server.participant.Baggage;
import io.holdfast.server.participant.TraceContext;
import io.holdfast.server.participant.Traceparent;
import io.holdfast.server.participant.Tracestate;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Starts spans at the right place in the trace of their transaction. Thread-safe. */
final class Spans {

    /** Backends consider a trace complete after about this time. */
    private static final long LATE_MILLIS = 60_000;
    private static final long SHUTDOWN_MILLIS = 2_000;
    private static final String UNSAMPLED_SUFFIX = "-00";
    private static final TextMapGetter<TraceContext> HEADERS = new TextMapGetter<>() {
        @Override
        public Iterable<String> keys(TraceContext context) {
            return List.of(Traceparent.HEADER, Tracestate.HEADER);
        }

        @Override
        public @Nullable String get(@Nullable TraceContext context, String name) {
            if (context == null) {
                return null;
            }
            return name.equals(Traceparent.HEADER) ? context.traceparent() : context.tracestate();
        }
    };

    private final SdkTracerProvider provider;
    private final Tracer tracer;
    private final InstantSource clock;
    private final boolean followsParent;

    /** @param followsParent whether the sampler drops every child of an unsampled span */
    Spans(SdkTracerProvider provider, InstantSource clock, boolean followsParent) {
        this.followsParent = followsParent;
        this.provider = provider;
        this.tracer = provider.get("io.holdfast.server");
        this.clock = clock;
    }

    /** Whether the sampler is certain to drop a span of this transaction, so that it need not be created. */
    boolean isUnsampled(TraceContext caller, Transaction transaction) {
        return followsParent && transaction.terms().attributes().traceparent().endsWith(UNSAMPLED_SUFFIX)
                && (caller.traceparent().isEmpty() || caller.traceparent().endsWith(UNSAMPLED_SUFFIX));
    }

    SpanBuilder builder(String name, SpanKind kind) {
        return tracer.spanBuilder(name).setSpanKind(kind).setNoParent();
    }

    /** Starts a child of {@code parent}, or a root if that identifies no span. */
    Span start(SpanBuilder span, TraceContext parent) {
        Traceparent ids = Traceparent.parse(parent.traceparent());
        return ids != null && ids.isGenerated()
                ? RootIds.startRoot(span, ids.traceId())
                : span.setParent(extract(parent)).startSpan();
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
        return span.setParent(Context.root().with(Span.wrap(callerSpan))).startSpan();
    }

    /** Returns the invalid context if {@code context} identifies no span. */
    static SpanContext spanOf(TraceContext context) {
        Traceparent ids = Traceparent.parse(context.traceparent());
        return ids == null || ids.isGenerated()
                ? SpanContext.getInvalid()
                : Span.fromContext(extract(context)).getSpanContext();
    }

    private static Context extract(TraceContext context) {
        return W3CTraceContextPropagator.getInstance().extract(Context.root(), context, HEADERS);
    }

    static String traceparent(Span span) {
        SpanContext ids = span.getSpanContext();
        return new Traceparent(ids.getTraceId(), ids.getSpanId(), ids.isSampled() ? "01" : "00").header();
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
