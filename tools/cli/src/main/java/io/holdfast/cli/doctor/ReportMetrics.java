package io.holdfast.cli.doctor;

import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.HealthReport;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

/** Formats a health report for the textfile collector of node_exporter. */
final class ReportMetrics {

    private ReportMetrics() {
    }

    static String text(HealthReport report) {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        Gauge.builder("holdfast.doctor.timestamp.seconds", report.checkedAt()::getEpochSecond)
                .description("Time of the report").register(registry);
        for (CheckResult check : report.checks()) {
            Gauge.builder("holdfast.doctor.findings", check::findingCount).description("Findings by risk")
                    .tags("risk", check.id(), "name", check.name()).register(registry);
            for (CheckResult.Status status : CheckResult.Status.values()) {
                Gauge.builder("holdfast.doctor.status", () -> check.status() == status ? 1 : 0)
                        .description("1 for the status of each risk")
                        .tags("risk", check.id(), "name", check.name(), "status", status.wireName()).register(registry);
            }
        }
        String text = registry.scrape();
        registry.close();
        return text;
    }
}
