package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ReportCommand;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Fields;
import io.holdfast.cli.output.Table;
import java.io.PrintWriter;
import java.time.Instant;
import picocli.CommandLine.Command;

@Command(name = "nodes", description = "Shows each node's state, lag, clock, disk space and settings.")
public final class NodesCommand extends ReportCommand {

    private static final int HASH_CHARS = 15;

    @Override
    protected JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        return client.get("/api/v1/nodes");
    }

    @Override
    protected void print(JsonNode report, Instant now, PrintWriter out) {
        new Table(report.path("nodes"))
                .column("NODE", "id")
                .column("STATE", NodesCommand::state)
                .column("VERSION", "version")
                .column("LAG", "lagEntries")
                .column("CLOCK OFFSET", node -> node.has("clockOffsetMillis")
                        ? Fields.text(node, "clockOffsetMillis") + " +/- "
                                + Fields.millis(node, "clockUncertaintyMillis")
                        : "")
                .column("DISK FREE",
                        node -> node.has("storeFreeBytes") ? (node.path("storeFreeBytes").asLong() >> 20) + " MiB" : "")
                .column("SYNC P99", node -> Fields.millis(node, "syncP99Millis"))
                .column("SETTINGS", node -> Fields.clipped(Fields.text(node, "settingsSha256"), HASH_CHARS)
                        + (node.path("settingsRefused").asBoolean() ? " (update rejected)" : ""))
                .column("PROBLEM", "problem")
                .print(out);
    }

    private static String state(JsonNode node) {
        if (!node.has("ready")) {
            return node.path("reachable").asBoolean() ? "unknown" : "unreachable";
        }
        if (!node.path("ready").asBoolean()) {
            return "not ready";
        }
        return node.path("leader").asBoolean() ? "leader" : "follower";
    }
}
