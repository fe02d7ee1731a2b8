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

@Command(name = "participants", description = "Lists participants with their circuit breaker, pending calls and latency.")
public final class ParticipantsCommand extends ReportCommand {

    @Override
    protected JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        return client.get("/api/v1/participants");
    }

    @Override
    protected void print(JsonNode report, Instant now, PrintWriter out) {
        new Table(report.path("participants"))
                .column("PARTICIPANT", row -> Fields.text(row, "target")
                        + (row.has("partition") ? " (" + Fields.text(row, "partition") + ")" : ""))
                .column("BREAKER", "breaker")
                .column("PENDING", "pendingCalls")
                .column("CALLS", "callsLastMinute")
                .column("FAILED", "failedLastMinute")
                .column("P50", row -> Fields.millis(row, "p50Millis"))
                .column("P95", row -> Fields.millis(row, "p95Millis"))
                .column("BASELINE P50", row -> Fields.millis(row, "baselineP50Millis"))
                .column("LATENCY", "latency")
                .column("LAST ERROR", "lastError")
                .print(out);
        out.println("Calls and latency cover the last minute, without Trys. Recorded since "
                + Fields.text(report, "since") + ".");
        if (!report.path("complete").asBoolean()) {
            out.println("The list is incomplete: there are more participants than the server tracks.");
        }
    }
}
