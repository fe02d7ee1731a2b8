package io.holdfast.delivery.scaling;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.Settings;
import io.holdfast.delivery.ParticipantRouter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Publishes the demand and capacity of each branch, by which an autoscaler can size Java services. */
public final class BranchMetrics implements AutoCloseable {

    /** Clients choose branch names, so the number of series needs a limit. */
    static final int MAX_BRANCHES = 500;
    private static final long REFRESH_MILLIS = 1_000;

    private final ParticipantRouter router;
    private final LiveSettings settings;
    private final MultiGauge waitingGauge;
    private final MultiGauge slotsGauge;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("holdfast-branch-metrics").daemon().factory());
    private List<String> published = List.of();
    private volatile Map<String, Integer> waiting = Map.of();
    private volatile Map<String, Integer> slots = Map.of();

    public BranchMetrics(ParticipantRouter router, LiveSettings settings, MeterRegistry registry) {
        this.router = router;
        this.settings = settings;
        waitingGauge = MultiGauge.builder("holdfast.branch.waiting")
                .description("Calls that wait for an instance of the branch").register(registry);
        slotsGauge = MultiGauge.builder("holdfast.branch.slots")
                .description("Concurrent calls that the connected instances of the branch accept").register(registry);
    }

    /** @param backlog queries the calls that the dispatcher holds back, by branch name */
    public void start(Supplier<CompletableFuture<Map<String, Integer>>> backlog) {
        // An engine that is being replaced has no backlog.
        var unused = timer.scheduleWithFixedDelay(
                () -> refresh(backlog.get().exceptionally(failure -> Map.of()).join()), 0,
                REFRESH_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** A branch keeps its series after its last instance has left, until another needs the space: autoscalers treat no data as an error. */
    void refresh(Map<String, Integer> backlog) {
        Map<String, Integer> total = new HashMap<>(backlog);
        router.branchDelivery().waitingByBranch().forEach((branch, calls) -> total.merge(branch, calls, Integer::sum));
        waiting = total;
        slots = router.services().slotsByBranch();
        published = Stream.<Collection<String>>of(configured(), slots.keySet(), total.keySet(), published)
                .flatMap(names -> names.stream().sorted()).distinct().limit(MAX_BRANCHES).toList();
        publish(waitingGauge, branch -> waiting.getOrDefault(branch, 0));
        publish(slotsGauge, branch -> slots.getOrDefault(branch, 0));
    }

    private Set<String> configured() {
        Settings current = settings.current();
        Set<String> names = new HashSet<>();
        current.tokens().values().forEach(token -> names.addAll(token.branches()));
        current.schedule().forEach(entry -> {
            if (entry.branch() != null) {
                names.add(entry.branch());
            }
        });
        return names;
    }

    private void publish(MultiGauge gauge, ToIntFunction<String> value) {
        gauge.register(published.stream().<MultiGauge.Row<?>>map(
                branch -> MultiGauge.Row.of(Tags.of("branch", branch), () -> value.applyAsInt(branch))).toList());
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
