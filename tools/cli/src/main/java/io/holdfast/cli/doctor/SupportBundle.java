package io.holdfast.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.Finding;
import io.holdfast.admin.health.HealthReport;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.runtime.process.Version;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Collects diagnostics in a ZIP archive. Text is kept only in listed fields, so that a field added to the API cannot leak user data. */
final class SupportBundle {

    private static final List<String> RESOURCES = List.of("nodes", "overview", "participants", "statistics", "branches",
            "workers", "settings");
    private static final Set<String> SAFE_TEXT = Set.of("id", "api", "answeredBy", "version", "time", "asOf", "at",
            "since", "createdAt", "newestAt", "waitsFor", "target", "partition", "breaker", "openSince", "nextProbeAt",
            "failingSince", "oldestPendingAt", "baselineAt", "lastResult", "latency", "name", "service",
            "clientVersion", "role", "tenant", "tenants", "flowRules", "fenceId", "fenceKind", "contractHash",
            "evictionPolicy", "calls");
    private static final TextNode REMOVED = TextNode.valueOf("(removed)");

    private final Map<String, String> files = new LinkedHashMap<>();
    private final List<String> missing = new ArrayList<>();

    SupportBundle(HealthReport report, ServerClient client) throws InterruptedException {
        HealthReport shared = new HealthReport(report.checkedAt(),
                report.checks().stream().map(SupportBundle::shareable).toList(), report.recommendations());
        files.put("report.json", shared.toJson().toPrettyString());
        files.put("report.txt", String.join("\n", ReportText.lines(shared)));
        for (String resource : RESOURCES) {
            try {
                files.put(resource + ".json", redact("", client.get("/api/v1/" + resource)).toPrettyString());
            } catch (ClientException e) {
                missing.add(resource + ".json");
            }
        }
        try {
            files.put("metrics.txt", client.getText("/metrics"));
        } catch (ClientException e) {
            missing.add("metrics.txt");
        }
        ObjectNode manifest = Json.object().put("createdAt", report.checkedAt().toString()).put("cliVersion",
                Version.CURRENT);
        missing.forEach(manifest.putArray("missing")::add);
        files.put("manifest.json", manifest.toPrettyString());
    }

    /** The files whose content the server did not supply. */
    List<String> missing() {
        return List.copyOf(missing);
    }

    byte[] zip() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (Map.Entry<String, String> file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write((file.getValue() + "\n").getBytes(StandardCharsets.UTF_8));
            }
        }
        return bytes.toByteArray();
    }

    /** Notes can quote the errors of drivers and proxies, and commands repeat the user's arguments. Neither is copied. */
    private static CheckResult shareable(CheckResult check) {
        return new CheckResult(check.id(), check.name(), check.title(), check.status(),
                check.findings().stream().map(one -> new Finding(one.subject(), one.message(), one.advice(), null))
                        .toList(),
                check.omittedFindings(), check.notes().isEmpty() ? List.of() : List.of(REMOVED.asText()));
    }

    private static JsonNode redact(String field, JsonNode value) {
        if (value.isObject()) {
            ObjectNode copy = Json.object();
            value.forEachEntry((name, child) -> copy.set(name, redact(name, child)));
            return copy;
        }
        if (value instanceof ArrayNode array) {
            return array.arrayNode().addAll(array.valueStream().map(child -> redact(field, child)).toList());
        }
        return value.isTextual() && !SAFE_TEXT.contains(field) ? REMOVED : value;
    }
}
