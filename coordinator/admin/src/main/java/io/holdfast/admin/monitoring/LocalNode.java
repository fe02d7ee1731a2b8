package io.holdfast.admin.monitoring;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.admission.identity.JwtVerifier;
import io.holdfast.admission.identity.TokenUsage;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.SettingsDocument;
import io.holdfast.admission.settings.SourceStatus;
import io.holdfast.engine.EngineFigures;
import io.holdfast.protocol.Answers;
import io.holdfast.runtime.Lifecycle;
import io.holdfast.runtime.process.Version;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Reports the status of this node. Thread-safe. */
final class LocalNode {

    /** Shorter than the timeout of the node that asks, so that a stalled engine is not mistaken for a node that is down. */
    private static final long ENGINE_TIMEOUT_MILLIS = 1_500;
    private static final int MAX_APPLICATIONS = 1_000;

    private final Lifecycle lifecycle;
    private final MeterRegistry registry;
    private final LiveSettings settings;
    private final TokenUsage tokens;
    private final JwtVerifier jwt;
    private final Statistics statistics;
    private final boolean isPaused;
    private final boolean servesSeata;
    private volatile Supplier<Set<String>> applicationsWithoutAgent = Set::of;

    LocalNode(Lifecycle lifecycle, MeterRegistry registry, LiveSettings settings, TokenUsage tokens, JwtVerifier jwt,
            Statistics statistics, NodeFeatures features) {
        this.isPaused = features.isPaused();
        this.servesSeata = features.servesSeata();
        this.lifecycle = lifecycle;
        this.registry = registry;
        this.settings = settings;
        this.tokens = tokens;
        this.jwt = jwt;
        this.statistics = statistics;
    }

    void watchSeata(Supplier<Set<String>> applications) {
        applicationsWithoutAgent = applications;
    }

    CompletableFuture<ObjectNode> status(String id, CompletableFuture<EngineFigures> engine) {
        return engine.orTimeout(ENGINE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).handleAsync((figures, failure) -> {
            ObjectNode json = Answers.object().put("id", id).put("reachable", true).put("leader", lifecycle.leads())
                    .put("ready",
                            figures != null && lifecycle.phase() == Lifecycle.Phase.READY && lifecycle.hasLeader());
            putProcess(json);
            putSettings(json);
            applicationsWithoutAgent.get().stream().limit(MAX_APPLICATIONS)
                    .forEach(name -> json.withArrayProperty("applicationsWithoutAgent").add(name));
            if (figures == null) {
                json.put("problem", "its engine has not started or does not respond");
            } else {
                putStorage(json, figures.storage());
            }
            return json.put("time", Instant.ofEpochMilli(System.currentTimeMillis()).toString());
        });
    }

    private void putProcess(ObjectNode json) {
        Runtime runtime = Runtime.getRuntime();
        json.put("version", Version.CURRENT).put("paused", isPaused).put("seata", servesSeata)
                .put("uptimeSeconds", ManagementFactory.getRuntimeMXBean().getUptime() / 1_000)
                .put("heapBytes", runtime.totalMemory() - runtime.freeMemory())
                .put("maxHeapBytes", runtime.maxMemory());
        Gauge gauge = registry.find("process.cpu.usage").gauge();
        double cpu = gauge == null ? Double.NaN : gauge.value();
        if (cpu >= 0) {
            json.put("cpu", cpu);
        }
    }

    private void putSettings(ObjectNode json) {
        SourceStatus status = settings.status();
        json.put("settingsRefused", status.refusal() != null);
        json.put("settingsUnreadable", status.failure() != null || status.ageSeconds(Instant.now()) > 0);
        tokens.unusedSeconds().forEach(json.putObject("unusedTokenSeconds")::put);
        String keysProblem = jwt.keysProblem();
        if (keysProblem != null) {
            json.put("jwtKeysProblem", keysProblem);
        }
        SettingsDocument document = status.document();
        if (document != null) {
            json.put("settingsSha256", document.sha256());
        }
    }

    private void putStorage(ObjectNode json, EngineFigures.Storage storage) {
        json.put("appliedEntry", storage.sequence()).put("logFreeBytes", storage.logFreeBytes())
                .put("logReservedBytes", storage.logReservedBytes())
                .put("storeFreeBytes", storage.storeFreeBytes()).put("storeReservedBytes", storage.storeReservedBytes())
                .put("bytesSinceSnapshot", storage.bytesSinceSnapshot()).put("snapshots", storage.snapshots())
                .put("restored", storage.restored());
        SyncLatency before = statistics.syncMinuteAgo();
        SyncLatency now = SyncLatency.read(registry);
        now.percentileMillis(50, before).ifPresent(millis -> json.put("syncP50Millis", millis));
        now.percentileMillis(99, before).ifPresent(millis -> json.put("syncP99Millis", millis));
    }
}
