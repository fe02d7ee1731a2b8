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

@Command(name = "tenants", description = "Lists tenants and flow rules with their usage.")
public final class TenantsCommand extends ReportCommand {

    @Override
    protected JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        return client.get("/api/v1/tenants");
    }

    @Override
    protected void print(JsonNode report, Instant now, PrintWriter out) {
        if (!report.path("configured").asBoolean()) {
            out.println("The server runs without --settings, so it has no tenants or flow rules.");
            return;
        }
        new Table(report.path("tenants"))
                .column("TENANT", "name")
                .column("UNFINISHED", "unfinished")
                .column("BEGUN", tenant -> tenant.at("/begins/passed").asText())
                .column("REFUSED", tenant -> tenant.at("/begins/refused").asText())
                .column("TOKENS", tenant -> String.join(", ", tenant.path("tokens").findValuesAsText("name")))
                .print(out);
        out.println();
        new Table(report.path("flowRules"))
                .column("FLOW RULE", "name")
                .column("LIMIT", rule -> rule.path("count").decimalValue().stripTrailingZeros().toPlainString()
                        + (Fields.text(rule, "grade").equals("QPS") ? "/s" : " unfinished"))
                .column("USED", rule -> used(rule.path("usage").path(0)))
                .column("PASSED", rule -> rule.at("/begins/passed").asText())
                .column("QUEUED", rule -> rule.at("/begins/waited").asText())
                .column("REFUSED", rule -> rule.at("/begins/refused").asText())
                .print(out);
        out.println("USED shows the busiest limit of a rule. Totals are those of the leader's process.");
    }

    private static String used(JsonNode usage) {
        String tenant = Fields.text(usage, "tenant");
        return Fields.text(usage, "used") + (tenant.isEmpty() ? "" : " (" + tenant + ")");
    }
}
