package io.holdfast.move;

import io.holdfast.move.settings.EngineAccess;
import io.holdfast.router.engine.EngineException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Detects engines that cannot serve requests. */
final class Outages {

    private static final String PROBE_GID = "holdfast-migration-probe";

    private Outages() {
    }

    /** Probes all engines concurrently, and returns the reason for each unavailable upstream by name. */
    static Map<String, String> find(List<EngineAccess> engines) {
        Map<String, String> outages = new ConcurrentHashMap<>();
        try (ExecutorService probes = Executors.newVirtualThreadPerTaskExecutor()) {
            engines.forEach(access -> probes
                    .execute(() -> of(access).ifPresent(reason -> outages.put(access.settings().name(), reason))));
        }
        return new TreeMap<>(outages);
    }

    /** Returns why no node of an engine is available. A single node gets a second attempt. */
    static Optional<String> of(EngineAccess access) {
        Optional<String> failure = probe(access);
        return failure.isPresent() && access.settings().engines().size() == 1 ? probe(access) : failure;
    }

    /** Uses a query, because dtm responds to a ping even while its store is down. */
    private static Optional<String> probe(EngineAccess access) {
        try {
            access.engine().find(PROBE_GID);
            return Optional.empty();
        } catch (EngineException e) {
            return Optional.of(access.settings().name() + " is unavailable: " + e.getMessage());
        }
    }
}
