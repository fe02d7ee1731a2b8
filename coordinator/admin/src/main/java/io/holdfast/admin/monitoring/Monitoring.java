package io.holdfast.admin.monitoring;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.admission.identity.JwtVerifier;
import io.holdfast.admission.identity.TokenUsage;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.core.Transaction;
import io.holdfast.engine.CallHistory;
import io.holdfast.engine.Clock;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.EngineFigures;
import io.holdfast.protocol.Answers;
import io.holdfast.runtime.Lifecycle;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The reports of the monitoring API, as JSON. It checks no permissions. Thread-safe. */
public final class Monitoring implements AutoCloseable {

    /** Each node responds for itself. */
    public static final String NODE_PATH = "/api/v1/cluster/node";

    private static final String SINGLE_SERVER_ID = "server";
    /** Counting pending calls occupies the dispatcher, so open consoles share one count. */
    private static final Duration PARTICIPANTS_MAX_AGE = Duration.ofSeconds(1);

    private final Lifecycle lifecycle;
    private final MeterRegistry registry;
    private final Statistics statistics = new Statistics(Clock.SYSTEM);
    private final LocalNode local;
    private final SharedQuery participants = new SharedQuery(PARTICIPANTS_MAX_AGE,
            () -> query(engine -> engine.calls.get().participants()).thenApplyAsync(CallJson::participants));
    private final SharedQuery nodes = new SharedQuery(Duration.ZERO, () -> query(this::surveyNodes));
    private final ScheduledExecutorService sampler = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("holdfast-statistics").daemon().factory());
    private volatile @Nullable Sources sources;

    /** @param cluster null for a single server */
    public record Sources(Supplier<CompletableFuture<EngineFigures>> figures, Supplier<CallHistory> calls,
            @Nullable Cluster cluster) {}

    /** The cluster of this node. */
    public interface Cluster extends AutoCloseable {

        /** The id of this node. */
        String node();

        long term();

        /** The status of all nodes. */
        CompletableFuture<ObjectNode> nodes();

        @Override
        void close();
    }

    public Monitoring(Lifecycle lifecycle, MeterRegistry registry, LiveSettings settings, TokenUsage tokens,
            JwtVerifier jwt,
            NodeFeatures features) {
        this.lifecycle = lifecycle;
        this.registry = registry;
        this.local = new LocalNode(lifecycle, registry, settings, tokens, jwt, statistics, features);
    }

    /** Starts sampling. Until then, queries fail with {@link Coordinator.EngineUnavailable}. */
    public void start(Sources engine) {
        sources = engine;
        var unused = sampler.scheduleWithFixedDelay(() -> sample(engine), 0, Statistics.INTERVAL_SECONDS,
                TimeUnit.SECONDS);
    }

    public void watchSeata(Supplier<Set<String>> applicationsWithoutAgent) {
        local.watchSeata(applicationsWithoutAgent);
    }

    private void sample(Sources engine) {
        OptionalLong term = engine.cluster == null
                ? OptionalLong.of(0)
                : lifecycle.leads() ? OptionalLong.of(engine.cluster.term()) : OptionalLong.empty();
        var unused = engine.figures.get().orTimeout(Statistics.INTERVAL_SECONDS / 2, TimeUnit.SECONDS)
                .thenAcceptAsync(figures -> statistics.add(term, figures, SyncLatency.read(registry)), sampler);
    }

    /** Fails on a follower. */
    public CompletableFuture<ObjectNode> attempts(Transaction transaction) {
        return query(engine -> engine.calls.get().attempts(transaction))
                .thenApplyAsync(attempts -> CallJson.attempts(transaction, attempts));
    }

    /** Fails on a follower. */
    public CompletableFuture<ObjectNode> participants() {
        return participants.get();
    }

    /** Covers the part of the last hour in which this node was the leader. */
    public ObjectNode statistics() {
        return statistics.toJson();
    }

    /** The status of this node. */
    public CompletableFuture<ObjectNode> node() {
        return query(engine -> local.status(engine.cluster == null ? SINGLE_SERVER_ID : engine.cluster.node(),
                engine.figures.get()));
    }

    /** The status of all nodes. Needs no leader. */
    public CompletableFuture<ObjectNode> nodes() {
        return query(_ -> nodes.get());
    }

    private CompletableFuture<ObjectNode> surveyNodes(Sources engine) {
        if (engine.cluster != null) {
            return engine.cluster.nodes();
        }
        return node().thenApply(node -> {
            ObjectNode body = Answers.object().put("clustered", false).put("answeredBy", SINGLE_SERVER_ID);
            body.putArray("nodes").add(node);
            return body;
        });
    }

    private <T> CompletableFuture<T> query(Function<Sources, CompletableFuture<T>> query) {
        Sources engine = sources;
        return engine == null
                ? CompletableFuture.failedFuture(new Coordinator.EngineUnavailable("the server is starting"))
                : CompletableFuture.completedFuture(engine).thenCompose(query);
    }

    @Override
    public void close() {
        sampler.shutdownNow();
        Sources engine = sources;
        if (engine != null && engine.cluster != null) {
            engine.cluster.close();
        }
    }
}
