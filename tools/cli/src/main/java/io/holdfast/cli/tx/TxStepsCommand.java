package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.cli.client.ClientCommand;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.Query;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Fields;
import io.holdfast.cli.output.Table;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "steps", description = {"Lists the recorded steps of a transaction's Java workflows.",
        "A connected instance of the service reads them from its database. Results require the role operator."
                + " Exits with 1 if the steps of a branch cannot be read."})
final class TxStepsCommand extends ClientCommand {

    private static final int PAGE_STEPS = 500;
    /** The most steps that a workflow can have. */
    private static final int MAX_STEPS = 10_000;
    private static final int RESULT_CHARS = 80;
    private static final Set<String> CONCLUSIVE = Set.of("available", "no_record", "not_workflow");

    @Parameters(paramLabel = "GID", description = "The gid or business key of the transaction.")
    private String gid = "";

    @Option(names = "--branch", paramLabel = "ID", description = "Lists only the steps of this branch.")
    private @Nullable String branch;

    @Option(names = "--json", description = "Prints JSON.")
    private boolean json;

    @Override
    protected int run(ServerClient client) throws ClientException, InterruptedException {
        JsonNode transaction = TransactionApi.byGidOrKey(client, gid);
        ObjectNode report = Json.object();
        ArrayNode workflows = report.putArray("workflows");
        for (String id : branch == null ? javaBranches(transaction) : List.of(branch)) {
            JsonNode workflow = read(client,
                    TransactionApi.path(transaction, "/branches/" + Query.encoded(id) + "/steps"));
            if (branch != null || !workflow.path("status").asText().equals("not_workflow")) {
                workflows.add(workflow);
            }
        }
        if (json) {
            out().println(Json.indented(report));
        } else if (workflows.isEmpty()) {
            out().println("The transaction has no Java workflow. 'holdfast tx show' lists its branches.");
        } else {
            workflows.forEach(this::print);
        }
        return workflows.valueStream().allMatch(workflow -> CONCLUSIVE.contains(workflow.path("status").asText()))
                ? ExitCode.OK
                : ExitCode.SOFTWARE;
    }

    private static List<String> javaBranches(JsonNode transaction) {
        return transaction.path("branches").valueStream()
                .filter(one -> BranchAddress.hasScheme(one.at("/forward/url").asText()))
                .map(one -> one.path("branchId").asText()).toList();
    }

    /** Returns the last page, with the steps of all pages. */
    private static JsonNode read(ServerClient client, Query query) throws ClientException, InterruptedException {
        ArrayNode steps = Json.MAPPER.createArrayNode();
        ObjectNode page = Json.object();
        do {
            page = (ObjectNode) client.get(query.with("limit", PAGE_STEPS).with("after", page.path("next").asInt()));
            page.path("steps").forEach(steps::add);
        } while (page.hasNonNull("next") && steps.size() < MAX_STEPS);
        return page.set("steps", steps);
    }

    private void print(JsonNode workflow) {
        out().println("Branch " + Fields.text(workflow, "branchId") + ": "
                + Fields.text(workflow, workflow.hasNonNull("detail") ? "detail" : "state"));
        if (!workflow.path("steps").isEmpty()) {
            new Table(workflow.path("steps"))
                    .column("STEP", "number")
                    .column("NAME", "name")
                    .column("STATE", "state")
                    .column("CHANGED", "changedAt")
                    .column("RESULT", step -> Fields.clipped(Fields.text(step, "result"), RESULT_CHARS))
                    .print(out());
        }
        if (workflow.path("steps").findValuesAsText("state").contains("undone")) {
            out().println("A step that has no undo stays in effect, even if it is listed as undone.");
        }
        if (workflow.hasNonNull("waitsUntil")) {
            out().println("Waiting until " + Fields.text(workflow, "waitsUntil") + ", as the workflow requested.");
        }
    }
}
