package io.holdfast.examples.demo;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.examples.verifier.Check;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** The result of a run as {@code report.json} and as text. */
final class Report {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final RunResult result;
    private final List<String> failures;

    Report(RunResult result) {
        this.result = result;
        this.failures = result.failures();
    }

    boolean isOk() {
        return failures.isEmpty();
    }

    /** Replaces the file in one step, so that readers never see an incomplete report. */
    void write(Path file) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".part");
        Files.writeString(unfinished, JSON.writerWithDefaultPrettyPrinter().writeValueAsString(json()) + "\n");
        Files.move(unfinished, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }

    ObjectNode json() {
        ObjectNode report = JSON.createObjectNode();
        report.put("seed", result.settings().seed()).put("seconds", result.settings().seconds());
        report.set("orders", JSON.valueToTree(result.findings().orders()));
        report.set("safety", counts(Check.Section.SAFETY));
        ObjectNode latency = report.putObject("latencyMs");
        latency.set("tcc", latency(result.statistics().latencyMicros(true)));
        latency.set("saga", latency(result.statistics().latencyMicros(false)));
        var faults = report.putArray("faults");
        result.faults().forEach((kind, count) -> faults.addObject().put("kind", kind.wireName())
                .put("injected", count.injected()).put("hits", count.hits()));
        ObjectNode coordinator = report.putObject("coordinator").put("kills", result.unfinishedAtKills().size());
        coordinator.set("recoveryMs", JSON.valueToTree(result.recoveriesMillis()));
        coordinator.set("unfinishedAtKill", JSON.valueToTree(result.unfinishedAtKills()));
        ObjectNode details = counts(Check.Section.DETAILS);
        details.put("gatewayKills", result.gatewayKills());
        details.put("nodes", result.settings().nodes()).put("workers", result.settings().workers()).put("workerKills",
                result.workerKills());
        details.put("unfinishedAtEnd", result.unfinishedAtEnd());
        details.set("effects", JSON.valueToTree(result.findings().effects()));
        if (result.move() != null) {
            report.set("move", JSON.valueToTree(result.move()));
        }
        if (result.isolation() != null) {
            report.set("tenants", JSON.valueToTree(result.isolation()));
        }
        details.set("failures", JSON.valueToTree(failures));
        report.set("details", details);
        return report.put("verdict", isOk() ? "ok" : "failed");
    }

    private ObjectNode counts(Check.Section section) {
        ObjectNode counts = JSON.createObjectNode();
        Stream.of(Check.values()).filter(check -> check.section() == section)
                .forEach(check -> counts.put(check.field(), result.findings().count(check)));
        return counts;
    }

    void print(PrintWriter out) {
        new Summary(result, out).print();
    }

    private static ObjectNode latency(Histogram micros) {
        return JSON.valueToTree(Latency.of(micros));
    }
}
