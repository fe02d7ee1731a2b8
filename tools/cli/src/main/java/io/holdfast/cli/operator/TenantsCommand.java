package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;

/** {@code holdfast tenants}. */
@Command(name = "tenants", description = "Lists tenants and flow rules with their usage.", mixinStandardHelpOptions = true)
public final class TenantsCommand extends ReportCommand {

    @Override
    JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        return client.get("/api/v1/tenants");
    }

    @Override
    void print(JsonNode report, PrintWriter out) {
        if (!report.path("configured").asBoolean()) {
            out.println("The server runs without --settings, so it has no tenants or flow rules.");
            return;
        }
        Table tenants = new Table("TENANT", "UNFINISHED", "BEGUN", "REFUSED", "TOKENS");
        for (JsonNode tenant : report.path("tenants")) {
            tenants.row(cell(tenant, "name"), cell(tenant, "unfinished"), cell(tenant.path("begins"), "passed"),
                    cell(tenant.path("begins"), "refused"),
                    Words.orNothing(Words.clean(String.join(", ", tenant.path("tokens").findValuesAsText("name")))));
        }
        tenants.lines().forEach(out::println);
        out.println();
        rules(report).lines().forEach(out::println);
        out.println("USED shows the busiest limit of a rule. Totals are those of the leader's process.");
    }

    private static Table rules(JsonNode report) {
        Table table = new Table("FLOW RULE", "LIMIT", "USED", "PASSED", "QUEUED", "REFUSED");
        for (JsonNode rule : report.path("flowRules")) {
            JsonNode busiest = rule.path("usage").path(0);
            String tenant = Words.text(busiest, "tenant");
            String limit = rule.path("count").decimalValue().stripTrailingZeros().toPlainString()
                    + (Words.text(rule, "grade").equals("QPS") ? "/s" : " unfinished");
            JsonNode begins = rule.path("begins");
            table.row(cell(rule, "name"), limit, cell(busiest, "used") + (tenant.isEmpty() ? "" : " (" + tenant + ")"),
                    cell(begins, "passed"), cell(begins, "waited"), cell(begins, "refused"));
        }
        return table;
    }
}
