package io.holdfast.ingress.http;

import com.linecorp.armeria.server.HttpService;
import io.holdfast.admin.health.RejectionHistory;
import io.holdfast.runtime.process.StandardStreams;
import io.holdfast.runtime.process.Version;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The metrics for Prometheus. Every label has few values: endpoints have fixed names, and ids, URLs and hosts are never labels.
 * Thread-safe.
 */
public final class ServerMetrics implements AutoCloseable {

    private static final Duration[] LATENCY_BOUNDS = {Duration.ofMillis(1), Duration.ofMillis(5), Duration.ofMillis(20),
            Duration.ofMillis(100), Duration.ofMillis(500), Duration.ofSeconds(3), Duration.ofSeconds(30)};

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final ConcurrentHashMap<Served, Timer> timers = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Called, Timer> grpcTimers = new ConcurrentHashMap<>();
    private final JvmGcMetrics garbageCollection = new JvmGcMetrics();

    public ServerMetrics() {
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        garbageCollection.bindTo(registry);
        Gauge.builder("holdfast.info", () -> 1).tag("version", Version.CURRENT).description("This build")
                .register(registry);
        counter("holdfast.output.dropped.lines", StandardStreams.class, streams -> StandardStreams.droppedLines());
    }

    /** The registry for the meters of other parts. */
    public PrometheusMeterRegistry registry() {
        return registry;
    }

    /** Adds a gauge; {@code value} is called at every scrape. */
    public void gauge(String name, Supplier<Number> value) {
        Gauge.builder(name, value).strongReference(true).register(registry);
    }

    /** Adds a counter; Prometheus sees its name with the suffix {@code _total}. */
    public <T> void counter(String name, T source, ToDoubleFunction<T> value) {
        FunctionCounter.builder(name, source, value).register(registry);
    }

    /** Counts and times the requests of a service under a fixed name. */
    public HttpService measured(String endpoint, HttpService service) {
        return service.decorate((delegate, context, request) -> {
            long startNanos = System.nanoTime();
            CompletableFuture<Void> unused = RequestEnd.of(context).thenAccept(
                    log -> served(endpoint, log.responseStatus().code(), System.nanoTime() - startNanos));
            return delegate.serve(context, request);
        });
    }

    /** Counts and times a request that was answered. */
    void served(String endpoint, int status, long nanos) {
        timers.computeIfAbsent(new Served(endpoint, status), _ -> Timer.builder("holdfast.http.request")
                .description("Requests by endpoint and status").tag("endpoint", endpoint)
                .tag("status", Integer.toString(status)).serviceLevelObjectives(LATENCY_BOUNDS).register(registry))
                .record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Counts and times a gRPC call, whose status differs from that of HTTP. */
    public void grpcCall(String method, String status, long nanos) {
        grpcTimers.computeIfAbsent(new Called(method, status), key -> Timer.builder("holdfast.grpc.request")
                .description("gRPC calls by method and status").tag("method", key.method())
                .tag("status", key.status()).serviceLevelObjectives(LATENCY_BOUNDS).register(registry))
                .record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Requests refused since the start because a limit was reached. */
    public long refused() {
        return RejectionHistory.rejectedRequests(registry);
    }

    /** All metrics in the text format of Prometheus. */
    public String scrape() {
        return registry.scrape();
    }

    @Override
    public void close() {
        garbageCollection.close();
        registry.close();
    }

    private record Called(String method, String status) {}

    private record Served(String endpoint, int status) {}
}
