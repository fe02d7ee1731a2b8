package io.holdfast.spring.internal.diagnostics;

import io.holdfast.client.internal.link.TraceContext;
import io.holdfast.client.internal.trace.SpanInfo;
import io.holdfast.client.internal.trace.Tracer;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.tracing.BaggageInScope;
import io.micrometer.tracing.propagation.Propagator;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Records spans as Micrometer observations. Only the type and the phase become metric tags. Thread-safe. */
public final class ObservationTracer implements Tracer {

    private final ObservationRegistry registry;
    private final io.micrometer.tracing.Tracer tracer;
    private final Propagator propagator;

    public ObservationTracer(ObservationRegistry registry, io.micrometer.tracing.Tracer tracer, Propagator propagator) {
        this.registry = registry;
        this.tracer = tracer;
        this.propagator = propagator;
    }

    @Override
    public TraceContext current() {
        var context = tracer.currentTraceContext().context();
        if (context == null) {
            return TraceContext.NONE;
        }
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        propagator.inject(context, headers, (carrier, name, value) -> headers.put(name, value));
        return TraceContext.of(headers::get);
    }

    @Override
    public Span open(SpanInfo info) {
        Observation observation = Observation.createNotStarted(name(info.kind()), () -> context(info), registry)
                .contextualName(info.name()).lowCardinalityKeyValue(SpanInfo.TYPE, info.type())
                .lowCardinalityKeyValue(SpanInfo.PHASE, info.phase()).highCardinalityKeyValue(SpanInfo.ID, info.gid())
                .highCardinalityKeyValue(SpanInfo.CORRELATION_ID, info.correlationId());
        if (observation.isNoop()) {
            return error -> observation.stop();
        }
        if (!info.branchId().isEmpty()) {
            observation.highCardinalityKeyValue(SpanInfo.BRANCH_ID, info.branchId());
        }
        Observation.Scope scope = observation.start().openScope();
        try {
            return new ObservedSpan(observation, scope,
                    tracer.createBaggageInScope(SpanInfo.CORRELATION_ID, info.correlationId()));
        } catch (RuntimeException | LinkageError e) {
            scope.close();
            observation.stop();
            throw e;
        }
    }

    /** Each observation also creates a timer, which must not collide with those of {@link TransactionMetrics}. */
    private static String name(SpanInfo.Kind kind) {
        return switch (kind) {
            case TRANSACTION -> "holdfast.span.transaction";
            case TRY -> "holdfast.span.try";
            case DELIVERY -> "holdfast.span.delivery";
            case STEP -> "holdfast.span.step";
        };
    }

    /** Only a receiver context can take its parent from headers. */
    private static Observation.Context context(SpanInfo info) {
        if (info.parent().traceparent().isEmpty()) {
            return new Observation.Context();
        }
        ReceiverContext<Map<String, String>> context = new ReceiverContext<>(
                (headers, name) -> headers.get(name.toLowerCase(Locale.ROOT)),
                info.kind() == SpanInfo.Kind.DELIVERY ? Kind.SERVER : Kind.CONSUMER);
        context.setCarrier(info.parent().headers());
        return context;
    }

    private record ObservedSpan(Observation observation, Observation.Scope scope, BaggageInScope baggage)
            implements
                Span {

        @Override
        public void close(@Nullable Throwable error) {
            try (scope; baggage) {
                if (error != null) {
                    observation.error(error);
                }
            } finally {
                observation.stop();
            }
        }
    }
}
