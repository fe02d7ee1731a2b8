package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import java.io.PrintWriter;
import java.util.Locale;
import picocli.CommandLine.Command;

/** {@code holdfast statistics}. */
@Command(name = "statistics", description = "Shows the leader's load during the last hour.", mixinStandardHelpOptions = true)
public final class StatisticsCommand extends ReportCommand {

    @Override
    JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        return client.get("/api/v1/statistics");
    }

    @Override
    void print(JsonNode report, PrintWriter out) {
        if (report.path("samples").isEmpty()) {
            out.println("No samples yet: the leader takes one every " + cell(report, "intervalSeconds") + " s.");
            return;
        }
        Table table = new Table("TIME", "BEGUN/MIN", "CALLS/MIN", "FAILED", "UNFINISHED", "NEED ATTENTION", "SYNC P99");
        for (JsonNode row : report.path("samples")) {
            table.row(cell(row, "at"), cell(row, "begunPerMinute"), cell(row, "callsPerMinute"),
                    String.format(Locale.ROOT, "%.1f %%", 100 * row.path("failedCallRatio").asDouble()),
                    cell(row, "unfinished"), cell(row, "needAttention"), millis(row, "syncP99Millis"));
        }
        table.lines().forEach(out::println);
    }
}
