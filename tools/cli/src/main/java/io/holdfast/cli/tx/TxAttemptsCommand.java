package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ReportCommand;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Fields;
import io.holdfast.cli.output.Table;
import java.io.PrintWriter;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "attempts", description = "Lists the latest call attempts of a transaction's branches.")
final class TxAttemptsCommand extends ReportCommand {

    @Parameters(paramLabel = "GID", description = "The gid or business key of the transaction.")
    private String gid = "";

    @Override
    protected JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        return client.get(TransactionApi.path(TransactionApi.byGidOrKey(client, gid), "/attempts"));
    }

    @Override
    protected void print(JsonNode report, Instant now, PrintWriter out) {
        new Table(report.path("attempts"))
                .column("STARTED", "at")
                .column("BRANCH", "branchId")
                .column("OPERATION", "operation")
                .column("ATTEMPT", "number")
                .column("DURATION", attempt -> Fields.millis(attempt, "tookMillis"))
                .column("RESULT", "result")
                .column("ERROR", "error")
                .print(out);
        out.println("Trys are not included.");
        if (report.path("complete").asBoolean()) {
            return;
        }
        out.println("Attempts may be missing: the leader keeps only the latest ones since "
                + Fields.text(report, "since") + ".");
        if (!report.path("completedCalls").isEmpty()) {
            out.println();
            out.println("Completed calls, as stored with the transaction:");
            new Table(report.path("completedCalls"))
                    .column("FIRST STARTED", "firstAt")
                    .column("BRANCH", "branchId")
                    .column("OPERATION", "operation")
                    .column("ATTEMPTS", "attempts")
                    .column("LAST DURATION", call -> Fields.millis(call, "lastTookMillis"))
                    .print(out);
        }
    }
}
