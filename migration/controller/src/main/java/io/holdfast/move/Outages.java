package io.holdfast.move;

import io.holdfast.migration.settings.EngineAccess;
import io.holdfast.router.internal.AvailabilityCheck;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Detects engines that cannot serve requests. */
final class Outages {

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

    private static Optional<String> probe(EngineAccess access) {
        return AvailabilityCheck.probe(access.settings().name(), access.engine());
    }
}
