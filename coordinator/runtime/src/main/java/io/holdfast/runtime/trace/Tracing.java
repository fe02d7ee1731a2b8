package io.holdfast.runtime.trace;

import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.api.Operation;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Participants;
import io.holdfast.engine.Participants.Call;
import io.holdfast.runtime.call.TraceContext;
import io.micrometer.core.instrument.MeterRegistry;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import java.time.InstantSource;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds spans to the requests and calls of a server. Without an OTLP endpoint it adds nothing, and the SDK is not loaded. Thread-safe. */
public final class Tracing implements AutoCloseable {

    public static final Tracing DISABLED = new Tracing(null);

    private static final Logger LOG = LoggerFactory.getLogger(Tracing.class);

    private final @Nullable Spans spans;
    private final TraceCoverage coverage = new TraceCoverage();

    private Tracing(@Nullable Spans spans) {
        this.spans = spans;
    }

    /**
     * Configures tracing from the {@code OTEL_*} variables. Platforms set them for every process, so invalid values disable tracing
     * instead of stopping the server.
     *
     * @param clock determines the age of transactions
     */
    public static Tracing from(Map<String, String> environment, MeterRegistry meters, InstantSource clock) {
        SpanCounters counters = SpanCounters.in(meters);
        boolean hasEndpoint = !environment.getOrDefault("OTEL_EXPORTER_OTLP_ENDPOINT", "").isBlank()
                || !environment.getOrDefault("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "").isBlank();
        if (!hasEndpoint) {
            return DISABLED;
        }
        try {
            SdkTracerProvider provider = SdkConfiguration.load(environment, counters);
            if (provider == null) {
                return DISABLED;
            }
            LOG.info("tracing is enabled");
            return new Tracing(new Spans(provider, clock));
        } catch (RuntimeException e) {
            LOG.atError().addKeyValue("why", e.getMessage())
                    .log("tracing is disabled because the OTEL_* variables are invalid: see docs/operations/tracing.md");
            return DISABLED;
        }
    }

    public boolean isEnabled() {
        return spans != null;
    }

    /** Empty while tracing is disabled. */
    public TraceCoverage coverage() {
        return coverage;
    }

    /** Returns the coordinator for one request, which records its begin or decision. */
    public Coordinator forRequest(Coordinator coordinator, TraceContext caller) {
        return spans == null ? coordinator : new TracedCoordinator(coordinator, spans, caller, coverage);
    }

    public Coordinator forRequest(Coordinator coordinator, RequestHeaders headers) {
        return spans == null ? coordinator : forRequest(coordinator, TraceContext.of(headers));
    }

    /** Records the calls of an engine. Pass the result to the engine directly, because other decorators drop the transaction. */
    public Participants around(Participants participants) {
        Participants logged = PhaseLog.around(participants);
        return spans == null ? logged : new TracedParticipants(logged, spans);
    }

    /** Starts the span of a relayed Try; returns null if tracing is disabled or the transaction is unsampled. */
    public @Nullable CallSpan startTry(Call call, Transaction transaction, TraceContext caller) {
        PhaseLog.relaying(call);
        return spans == null || spans.isUnsampled(caller, transaction)
                ? null
                : new CallSpan(spans, call, Operation.TRY.wireName(), transaction, caller);
    }

    /** Exports the remaining spans, waiting only briefly for the collector. */
    @Override
    public void close() {
        if (spans != null) {
            spans.close();
        }
    }
}
