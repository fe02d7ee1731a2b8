package io.holdfast.move;

import io.holdfast.migration.settings.Step;
import io.holdfast.move.data.Side;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Map;
import java.util.TreeMap;

/** Exposes the status of a migration as Prometheus gauges. */
final class MigrationMetrics {

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    private MigrationMetrics() {
    }

    /** Uses a registry per scrape, so that all values come from one evaluation and gates that no longer apply disappear. */
    static String scrape(Situation now) {
        MigrationMetrics metrics = new MigrationMetrics();
        try {
            metrics.register(now);
            return metrics.registry.scrape();
        } finally {
            metrics.registry.close();
        }
    }

    private void register(Situation now) {
        Step step = now.step();
        gauge("weight.percent", "Traffic percentage of the new engine", step == null ? 0 : step.weight() / 100.0);
        gauge("mismatches", "Requests that need manual review", now.mismatches());
        gauge("switch.millis", "Time from the last rule change to the last request routed by older rules",
                now.switchMillis());
        for (Side side : now.sides()) {
            gauge("engine.up", "1 if the engine responds to queries", now.outages().containsKey(side.name()) ? 0 : 1,
                    "upstream", side.name());
            gauge("requests", "Requests in the window", side.requests(), "upstream", side.name());
            gauge("failed", "Failed requests in the window", side.failed(), "upstream", side.name());
            gauge("p95.millis", "95th percentile of latency", side.percentile(0.95), "upstream", side.name());
        }
        Map<String, Integer> worstLevels = new TreeMap<>();
        now.verdicts().forEach(verdict -> worstLevels.merge(verdict.gate(), verdict.level().ordinal(), Math::max));
        worstLevels.forEach((gate, level) -> gauge("gate",
                "0 passes, 1 blocks advancing, 2 rolls back if it persists, 3 rolls back at once", level, "gate",
                gate));
    }

    private void gauge(String name, String description, double value, String... tags) {
        Gauge.builder("holdfast.move." + name, () -> value).description(description).tags(tags).register(registry);
    }
}
