package io.holdfast.node;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.auth.AccessToken;
import io.holdfast.delivery.ParticipantRouter;
import io.holdfast.delivery.scaling.Autoscaler;
import io.holdfast.delivery.scaling.ExternalWorkers;
import io.holdfast.delivery.scaling.LocalWorkers;
import io.holdfast.delivery.scaling.ScalingRule;
import io.holdfast.delivery.scaling.ScalingSchedule;
import io.holdfast.delivery.worker.WorkerPool;
import io.holdfast.discovery.DiscoveryConfig;
import io.holdfast.engine.EngineFigures;
import io.holdfast.node.cluster.ClusterPart;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.node.config.WorkersConfig;
import io.holdfast.node.engine.RunningEngine;
import io.holdfast.runtime.Leadership;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Creates the autoscaler for local or external workers, as configured. */
final class ScalingSetup {

    private static final long FIGURES_MILLIS = 500;

    private ScalingSetup() {
    }

    /** Null if the configuration asks for no scaling of workers. */
    static @Nullable Autoscaler of(ServerConfig settings, String url, RunningEngine running, ParticipantRouter router,
            Class<?> main, LiveSettings live, MeterRegistry registry) {
        WorkerPool pool = router.pool();
        WorkersConfig workers = settings.workers();
        ScalingSchedule schedule = new ScalingSchedule(live, InstantSource.system());
        schedule.monitor(registry, Math.max(workers.mostLocal(), workers.maxExternal()));
        if (workers.maxExternal() > 0) {
            return new Autoscaler(pool, () -> waiting(running), schedule::workers,
                    new ScalingRule(workers.minExternal(), workers.maxExternal()),
                    new ExternalWorkers(() -> isLeader(running), () -> pool.workers().size(), registry));
        }
        if (!workers.startsLocal()) {
            return null;
        }
        List<String> arguments = new ArrayList<>(
                List.of("--server", url, "--allow", String.join(",", settings.allow()),
                        "--slots", Integer.toString(workers.localSlots())));
        if (settings.insecure()) {
            arguments.add("--insecure");
        }
        DiscoveryConfig discovery = settings.discovery();
        if (discovery != null) {
            arguments.addAll(discovery.arguments());
        }
        return new Autoscaler(pool, () -> waiting(running),
                schedule::workers, new ScalingRule(workers.leastLocal(), workers.mostLocal()),
                new LocalWorkers(main, arguments,
                        () -> environment(settings.token(), discovery)));
    }

    private static Map<String, String> environment(@Nullable AccessToken token, @Nullable DiscoveryConfig discovery) {
        Map<String, String> variables = new HashMap<>(discovery == null ? Map.of() : discovery.environment());
        if (token != null) {
            variables.put("HOLDFAST_TOKEN", token.value());
        }
        return variables;
    }

    private static boolean isLeader(RunningEngine running) {
        ClusterPart cluster = running.cluster();
        return cluster == null || cluster.leadership().place() instanceof Leadership.Place.Here;
    }

    private static OptionalInt waiting(RunningEngine running) {
        if (!isLeader(running)) {
            return OptionalInt.of(0);
        }
        try {
            EngineFigures figures = running.figures().get(FIGURES_MILLIS, TimeUnit.MILLISECONDS);
            return OptionalInt.of(figures.calls().waitingForRoom());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OptionalInt.empty();
        } catch (ExecutionException | TimeoutException e) {
            return OptionalInt.empty();
        }
    }
}
