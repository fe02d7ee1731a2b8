package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Query;
import io.holdfast.cli.client.ReportCommand;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Fields;
import io.holdfast.cli.output.Table;
import java.io.PrintWriter;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "overview", description = "Counts the unfinished transactions by what they wait for.")
final class TxOverviewCommand extends ReportCommand {

    @Option(names = "--tenant", paramLabel = "NAME", description = "Selects only the transactions of this tenant.")
    private @Nullable String tenant;

    @Override
    protected JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        return client.get(new Query("/api/v1/overview").with("tenant", tenant));
    }

    @Override
    protected void print(JsonNode overview, Instant now, PrintWriter out) {
        out.println("Unfinished: " + overview.path("unfinished") + ", needing attention: "
                + overview.path("needAttention") + ", paused: " + overview.path("paused"));
        if (!overview.path("causes").isEmpty()) {
            new Table(overview.path("causes"))
                    .column("COUNT", "count")
                    .column("ATTENTION", "needAttention")
                    .column("WAITS FOR", "waitsFor")
                    .column("TARGET", "target")
                    .column("OLDEST", cause -> Fields.age(cause.path("oldest"), "createdAt", now))
                    .column("EXAMPLE", cause -> cause.at("/oldest/gid").asText())
                    .column("CAUSE", "id")
                    .column("ERROR", "error")
                    .print(out);
            out.println("A transaction that waits for several participants is counted under one of them."
                    + " Use holdfast participants or tx list --target for a participant's total.");
        }
        if (overview.path("omittedCauses").asInt() > 0) {
            out.println("Further causes: " + overview.path("omittedCauses"));
        }
        if (!overview.path("complete").asBoolean()) {
            out.println("The counts are incomplete: only the oldest transactions were examined.");
        }
    }
}
