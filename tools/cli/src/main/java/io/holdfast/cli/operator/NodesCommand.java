package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;

/** {@code holdfast nodes}. */
@Command(name = "nodes", description = "Shows each node's state, lag, clock, disk space and settings.", mixinStandardHelpOptions = true)
public final class NodesCommand extends ReportCommand {

    private static final int HASH_CHARS = 15;

    @Override
    JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        return client.get("/api/v1/nodes");
    }

    @Override
    void print(JsonNode report, PrintWriter out) {
        Table table = new Table("NODE", "STATE", "VERSION", "LAG", "CLOCK OFFSET", "DISK FREE", "SYNC P99", "SETTINGS",
                "PROBLEM");
        for (JsonNode row : report.path("nodes")) {
            table.row(cell(row, "id"), state(row), cell(row, "version"), cell(row, "lagEntries"),
                    row.has("clockOffsetMillis")
                            ? cell(row, "clockOffsetMillis") + " +/- " + millis(row, "clockUncertaintyMillis")
                            : Words.NOTHING,
                    row.has("storeFreeBytes") ? (row.path("storeFreeBytes").asLong() >> 20) + " MiB" : Words.NOTHING,
                    millis(row, "syncP99Millis"),
                    Words.clipped(cell(row, "settingsSha256"), HASH_CHARS)
                            + (row.path("settingsRefused").asBoolean() ? " (update rejected)" : ""),
                    cell(row, "problem"));
        }
        table.lines().forEach(out::println);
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
