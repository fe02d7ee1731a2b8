package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast tx steps}. */
@Command(name = "steps", description = {"Lists the recorded steps of a transaction's Java workflows.",
        "A connected instance of the service reads them from its database. Results require the role operator."
                + " Exits with 1 if the steps of a branch cannot be read."}, mixinStandardHelpOptions = true)
final class TxStepsCommand implements Callable<Integer> {

    private static final int PAGE_STEPS = 500;
    /** The most steps that a workflow can have. */
    private static final int MAX_STEPS = 10_000;
    private static final int RESULT_CHARS = 80;
    private static final Set<String> CONCLUSIVE = Set.of("available", "no_record", "not_workflow");

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "GID", description = "The gid or business key of the transaction.")
    private String gid = "";

    @Option(names = "--branch", paramLabel = "ID", description = "Lists only the steps of this branch.")
    private @Nullable String branch;

    @Option(names = "--json", description = "Prints all details as JSON.")
    private boolean json;

    @Override
    public Integer call() throws ClientException, InterruptedException {
        PrintWriter out = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine().getOut();
        List<JsonNode> workflows = new ArrayList<>();
        try (ServerClient client = server.open()) {
            JsonNode transaction = Cases.byGidOrKey(client, gid);
            for (String id : branch == null
                    ? javaBranches(transaction)
                    : List.of(branch)) {
                JsonNode workflow = read(client, transaction.path("gid").asText(), id);
                if (branch != null || !workflow.path("status").asText().equals("not_workflow")) {
                    workflows.add(workflow);
                }
            }
        }
        if (json) {
            ObjectNode all = Json.object();
            all.putArray("workflows").addAll(workflows);
            out.println(Words.prettyJson(all));
        } else if (workflows.isEmpty()) {
            out.println("The transaction has no Java workflow. 'holdfast tx show' lists its branches.");
        } else {
            workflows.forEach(workflow -> print(workflow, out));
        }
        out.flush();
        return workflows.stream().allMatch(workflow -> CONCLUSIVE.contains(workflow.path("status").asText())) ? 0 : 1;
    }

    private static List<String> javaBranches(JsonNode transaction) {
        return transaction.path("branches").valueStream()
                .filter(one -> BranchAddress.hasScheme(one.at("/forward/url").asText()))
                .map(one -> one.path("branchId").asText()).toList();
    }

    /** Returns the last page, with the steps of all pages. */
    private static JsonNode read(ServerClient client, String gid, String branchId)
            throws ClientException, InterruptedException {
        ArrayNode steps = Json.object().arrayNode();
        ObjectNode page = Json.object();
        do {
            page = (ObjectNode) client
                    .get(Cases.path(gid, "/branches/" + ServerClient.encoded(branchId) + "/steps?limit="
                            + PAGE_STEPS + "&after=" + page.path("next").asInt()));
            page.path("steps").forEach(steps::add);
        } while (page.hasNonNull("next") && steps.size() < MAX_STEPS);
        return page.set("steps", steps);
    }

    private static void print(JsonNode workflow, PrintWriter out) {
        out.println("Branch " + Words.text(workflow, "branchId") + ": "
                + Words.text(workflow, workflow.hasNonNull("detail") ? "detail" : "state"));
        if (!workflow.path("steps").isEmpty()) {
            Table table = new Table("STEP", "NAME", "STATE", "CHANGED", "RESULT");
            for (JsonNode step : workflow.path("steps")) {
                table.row(step.path("number").asText(), Words.text(step, "name"), Words.text(step, "state"),
                        Words.text(step, "changedAt"),
                        step.hasNonNull("result")
                                ? Words.clipped(Words.text(step, "result"), RESULT_CHARS)
                                : Words.NOTHING);
            }
            table.lines().forEach(out::println);
            if (workflow.path("steps").findValuesAsText("state").contains("undone")) {
                out.println("A step that has no undo stays in effect, even if it is listed as undone.");
            }
        }
        if (workflow.hasNonNull("waitsUntil")) {
            out.println("Waiting until " + Words.text(workflow, "waitsUntil") + ", as the workflow requested.");
        }
    }
}
