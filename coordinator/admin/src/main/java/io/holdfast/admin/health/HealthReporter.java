package io.holdfast.admin.health;

import io.holdfast.admin.lock.LockListing;
import io.holdfast.admin.monitoring.Monitoring;
import io.holdfast.admin.monitoring.NodeFeatures;
import io.holdfast.admin.overview.Overviews;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.auth.Principal;
import io.holdfast.delivery.ParticipantRouter;
import io.holdfast.engine.Coordinator;
import io.holdfast.runtime.trace.Tracing;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Gathers the inputs of the health report on the leader. It writes nothing to the log. Thread-safe. */
public final class HealthReporter implements AutoCloseable {

    public static final String PATH = "/api/v1/health-report";

    /** Shorter than the request timeout, so that one stalled source does not fail the report. */
    private static final long SOURCE_TIMEOUT_SECONDS = 30;

    private final NodeFeatures features;
    private final LiveSettings settings;
    private final Monitoring monitoring;
    private final ParticipantRouter workers;
    private final Tracing tracing;
    private final RejectionHistory rejections;
    private final Overviews overviews = new Overviews();
    private final ScheduledExecutorService sampler = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("holdfast-health").daemon().factory());

    public HealthReporter(NodeFeatures features, LiveSettings settings, Monitoring monitoring,
            ParticipantRouter workers,
            Tracing tracing, MeterRegistry meters) {
        this.features = features;
        this.settings = settings;
        this.monitoring = monitoring;
        this.workers = workers;
        this.tracing = tracing;
        this.rejections = new RejectionHistory(meters);
    }

    /** Starts sampling the rejection counters. */
    public void start() {
        long seconds = RejectionHistory.INTERVAL.toSeconds();
        var unused = sampler.scheduleWithFixedDelay(() -> rejections.sample(System.nanoTime()), seconds, seconds,
                TimeUnit.SECONDS);
    }

    /** @param caller must not be restricted to a tenant */
    public CompletableFuture<HealthReport> report(Coordinator coordinator, Principal caller, Thresholds thresholds,
            Executor executor) {
        var nodes = limited(monitoring.nodes());
        var participants = limited(monitoring.participants());
        var overview = limited(overviews.get(coordinator, caller, "", executor));
        var recent = limited(RecentTransactions.read(coordinator, executor));
        var locks = limited(coordinator.locks(LockListing.MAX_TRANSACTIONS));
        return CompletableFuture.allOf(nodes, participants, overview, recent, locks).handleAsync((_, _) -> {
            Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
            return new Observations(now, settings.current(), features.hasToken(), features.servesSeata(),
                    new InstanceChecks(workers.services().instances(null)), monitoring.statistics(),
                    rejections.sample(System.nanoTime()), tracing.isEnabled() ? tracing.coverage().recent(now) : null,
                    nodes, participants, overview, recent, locks).evaluate(thresholds);
        }, executor);
    }

    private static <T> CompletableFuture<T> limited(CompletableFuture<T> source) {
        return source.copy().orTimeout(SOURCE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        sampler.shutdownNow();
    }
}
