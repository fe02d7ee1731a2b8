package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code holdfast tx attempts}. */
@Command(name = "attempts", description = "Lists the latest call attempts of a transaction's branches.", mixinStandardHelpOptions = true)
final class TxAttemptsCommand extends ReportCommand {

    @Parameters(paramLabel = "GID", description = "The gid or business key of the transaction.")
    private String gid = "";

    @Override
    JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        return client.get(Cases.path(Cases.byGidOrKey(client, gid).path("gid").asText(), "/attempts"));
    }

    @Override
    void print(JsonNode report, PrintWriter out) {
        Table table = new Table("STARTED", "BRANCH", "OPERATION", "ATTEMPT", "DURATION", "RESULT", "ERROR");
        for (JsonNode row : report.path("attempts")) {
            table.row(cell(row, "at"), cell(row, "branchId"), cell(row, "operation"), cell(row, "number"),
                    millis(row, "tookMillis"), cell(row, "result"), cell(row, "error"));
        }
        table.lines().forEach(out::println);
        out.println("Trys are not included.");
        if (!report.path("complete").asBoolean()) {
            out.println("Attempts may be missing: the leader keeps only the latest ones since " + cell(report, "since")
                    + ".");
            printSummaries(report.path("completedCalls"), out);
        }
    }

    private static void printSummaries(JsonNode calls, PrintWriter out) {
        if (calls.isEmpty()) {
            return;
        }
        Table table = new Table("FIRST STARTED", "BRANCH", "OPERATION", "ATTEMPTS", "LAST DURATION");
        for (JsonNode row : calls) {
            table.row(cell(row, "firstAt"), cell(row, "branchId"), cell(row, "operation"), cell(row, "attempts"),
                    millis(row, "lastTookMillis"));
        }
        out.println();
        out.println("Completed calls, as stored with the transaction:");
        table.lines().forEach(out::println);
    }
}
