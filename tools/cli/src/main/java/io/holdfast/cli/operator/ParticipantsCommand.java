package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;

/** {@code holdfast participants}. */
@Command(name = "participants", description = "Lists participants with their circuit breaker, pending calls and latency.", mixinStandardHelpOptions = true)
public final class ParticipantsCommand extends ReportCommand {

    @Override
    JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        return client.get("/api/v1/participants");
    }

    @Override
    void print(JsonNode report, PrintWriter out) {
        Table table = new Table("PARTICIPANT", "BREAKER", "PENDING", "CALLS", "FAILED", "P50", "P95", "BASELINE P50",
                "LATENCY", "LAST ERROR");
        for (JsonNode row : report.path("participants")) {
            table.row(cell(row, "target") + (row.has("partition") ? " (" + cell(row, "partition") + ")" : ""),
                    cell(row, "breaker"), cell(row, "pendingCalls"), cell(row, "callsLastMinute"),
                    cell(row, "failedLastMinute"), millis(row, "p50Millis"), millis(row, "p95Millis"),
                    millis(row, "baselineP50Millis"), cell(row, "latency"), cell(row, "lastError"));
        }
        table.lines().forEach(out::println);
        out.println(
                "Calls and latency cover the last minute, without Trys. Recorded since " + cell(report, "since") + ".");
        if (!report.path("complete").asBoolean()) {
            out.println("The list is incomplete: there are more participants than the server tracks.");
        }
    }
}
