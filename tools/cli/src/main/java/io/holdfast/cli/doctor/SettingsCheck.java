package io.holdfast.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admission.settings.Settings;
import io.holdfast.admission.settings.SettingsDocument;
import io.holdfast.admission.settings.SettingsParser;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import io.holdfast.config.ConfigException;
import io.holdfast.files.TextFile;
import io.holdfast.ingress.rest.SettingsEndpoints;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.ParameterException;

/** {@code doctor --settings}: validates a settings document and compares it with the running nodes. */
final class SettingsCheck {

    private final ServerOptions server;
    private final Path file;
    private final SettingsReport report = new SettingsReport();

    SettingsCheck(ServerOptions server, Path file) {
        this.server = server;
        this.file = file;
    }

    SettingsReport run(boolean offline, boolean isServerNamed) throws ClientException, InterruptedException {
        try {
            String text = TextFile.read(file);
            SettingsDocument document = SettingsParser.parse(file.toString(), text);
            report.describe(document);
            if (!offline) {
                compare(text, document, isServerNamed);
            }
        } catch (IOException e) {
            report.refuse(file + " cannot be read: " + e.getMessage());
        } catch (ConfigException e) {
            report.refuse(String.valueOf(e.getMessage()));
        }
        return report;
    }

    private void compare(String text, SettingsDocument document, boolean isServerNamed)
            throws ClientException, InterruptedException {
        try (ServerClient client = server.open()) {
            JsonNode current;
            try {
                current = client.get(SettingsEndpoints.PATH);
            } catch (ClientException e) {
                if (e.isNoAnswer() && !isServerNamed) {
                    report.warn("not compared with a server: " + e.getMessage());
                } else {
                    report.find(String.valueOf(e.getMessage()));
                }
                return;
            }
            Settings settings = SettingsParser.parse(file.toString(), text, current.path("requiresToken").asBoolean())
                    .settings();
            Map<String, JsonNode> nodes = nodes(client, current);
            nodes.forEach((name, status) -> inspect(name, status, document));
            if (nodes.values().stream().map(status -> status.path("sha256").asText()).distinct().count() > 1) {
                report.find("the nodes use different settings");
            }
            SettingsImpact.of(client, current, settings).forEach(report::find);
        }
    }

    private Map<String, JsonNode> nodes(ServerClient client, JsonNode current)
            throws ClientException, InterruptedException {
        JsonNode cluster;
        try {
            cluster = client.get("/api/v1/cluster");
        } catch (ClientException e) {
            if (e.isNotFound()) {
                return Map.of("server", current);
            }
            throw e;
        }
        Map<String, JsonNode> nodes = new TreeMap<>(Map.of(cluster.path("node").asText(), current));
        for (JsonNode member : cluster.path("members")) {
            String id = member.path("id").asText();
            if (!nodes.containsKey(id)) {
                try (ServerClient node = server.open(member.path("api").asText())) {
                    nodes.put(id, node.get(SettingsEndpoints.PATH));
                } catch (ClientException | ParameterException e) {
                    report.find(id + ": " + e.getMessage());
                }
            }
        }
        return nodes;
    }

    private void inspect(String node, JsonNode status, SettingsDocument document) {
        report.node(node, status.path("sha256").asText().equals(document.sha256()));
        if (!status.path("configured").asBoolean()) {
            report.find(node + ": no settings source is configured; set settings in holdfast.yaml and restart");
        } else if (status.has("problem")) {
            report.find(node + ": " + status.path("problem").asText());
        }
    }
}
