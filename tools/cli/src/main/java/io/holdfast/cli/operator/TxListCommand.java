package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.State;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code holdfast tx list}: lists transactions, or groups those with the same problem. */
@Command(name = "list", description = {
        "Lists transactions, oldest first. By default, lists only unfinished transactions.",
        "'!' marks transactions that need attention."}, mixinStandardHelpOptions = true)
final class TxListCommand implements Callable<Integer> {

    private static final int OK = 0;
    private static final int MAX_LIMIT = 100_000;
    private static final int DEFAULT_LIMIT = 50;
    private static final int DEFAULT_GROUP_LIMIT = 20_000;
    private static final int MAX_WAITS_CHARS = 120;

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Mixin
    private FilterOptions filter = new FilterOptions();

    @Mixin
    private SearchOptions search = new SearchOptions();

    @Option(names = "--business-key", paramLabel = "KEY", description = "Finds the transaction with this business key, such as an order number, even if it is finished.")
    private @Nullable String businessKey;

    @Option(names = "--label", paramLabel = "NAME=VALUE", parameterConsumer = LabelConsumer.class, description = "Filters by label. Repeat the option to require several labels.")
    private Map<String, String> labels = Map.of();

    @Option(names = "--all", description = "Includes finished transactions.")
    private boolean all;

    @Option(names = "--newest", description = "Lists the newest transactions first.")
    private boolean newest;

    @Option(names = "--total", description = "Prints only the number of matches, or a lower bound if there are too many to count.")
    private boolean total;

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of transactions to list, 1 to "
            + MAX_LIMIT + " (default: " + DEFAULT_LIMIT + "). With --group, the number to examine (default: "
            + DEFAULT_GROUP_LIMIT + ").")
    private @Nullable Integer limit;

    @Option(names = "--group", description = "Groups transactions by target and error, to show how many share a problem.")
    private boolean group;

    @Option(names = "--json", description = "Prints JSON.")
    private boolean json;

    @Override
    public Integer call() throws ClientException, InterruptedException {
        CommandLine commandLine = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine();
        filter.check(commandLine);
        if (total && (group || limit != null)) {
            throw new ParameterException(commandLine, "--total cannot be combined with --group or --limit");
        }
        int most = limit == null ? group ? DEFAULT_GROUP_LIMIT : DEFAULT_LIMIT : limit;
        if (most < 1 || most > MAX_LIMIT) {
            throw new ParameterException(commandLine,
                    "--limit=" + most + " is out of range; allowed: 1 to " + MAX_LIMIT);
        }
        PrintWriter out = commandLine.getOut();
        try (ServerClient client = server.open()) {
            List<String> notices;
            if (total) {
                JsonNode page = client.get("/api/v1/transactions?limit=1&total=true" + query());
                notices = Notices.texts(page.path("notices"));
                total(page, out);
            } else {
                Summaries summaries = Summaries.read(client, query(), any -> true, most);
                notices = summaries.notices();
                if (group) {
                    groups(Groups.of(summaries), client.now(), out);
                    if (!json) {
                        commandLine.getErr().println(Groups.COUNTED_ONCE);
                        commandLine.getErr().flush();
                    }
                } else {
                    list(summaries, client.now(), out);
                }
            }
            notices.forEach(notice -> commandLine.getErr().println("Note: " + notice));
            commandLine.getErr().flush();
        }
        out.flush();
        return OK;
    }

    private String query() {
        StringBuilder query = new StringBuilder(filter.query()).append(search.query())
                .append(newest ? "&order=newest" : "");
        labels.forEach((name, value) -> query.append(ServerClient.parameter("label", name + "=" + value)));
        if (businessKey != null) {
            query.append("&businessKey=").append(ServerClient.encoded(businessKey));
        }
        for (State state : State.values()) {
            boolean wanted = filter.states().isEmpty()
                    ? !state.isFinished() && isOfUnfinished()
                    : filter.states().contains(state);
            query.append(wanted ? "&state=" + state : "");
        }
        return query.toString();
    }

    /** Whether finished transactions are left out by default. */
    private boolean isOfUnfinished() {
        return filter.states().isEmpty() && !all && businessKey == null && !search.includesFinished();
    }

    private String none() {
        return "No " + (isOfUnfinished() ? "unfinished " : "") + "transaction matches.";
    }

    private String firstOnes() {
        return newest ? "newest " : "oldest ";
    }

    private void total(JsonNode page, PrintWriter out) {
        if (json) {
            out.println(Words.json(page.<ObjectNode>deepCopy().retain("total", "totalExact", "searched")));
        } else if (page.path("totalExact").asBoolean()) {
            out.println(page.path("total").asInt());
        } else {
            out.println("At least " + page.path("total").asInt() + ": only "
                    + page.at("/searched/transactions").asLong() + " transactions were examined.");
        }
    }

    private void list(Summaries summaries, Instant now, PrintWriter out) {
        if (json) {
            ObjectNode object = Json.object();
            ArrayNode array = object.putArray("transactions");
            summaries.found().forEach(array::add);
            out.println(Words.json(object.put("more", summaries.more())));
            return;
        }
        if (summaries.found().isEmpty()) {
            out.println(summaries.more()
                    ? "No match so far, but there are too many transactions to search them all."
                    : none());
            return;
        }
        Table table = new Table("", "GID", "TYPE", "AGE", "STATE", "DECISION", "WAITS FOR");
        for (JsonNode one : summaries.found()) {
            table.row(one.path("needsAttention").asBoolean() ? "!" : "", Words.text(one, "gid"),
                    Words.type(one), Words.orNothing(Words.ago(one, "createdAt", now)), Words.text(one, "stateText"),
                    Words.decision(one), Words.clipped(waitsFor(one), MAX_WAITS_CHARS));
        }
        table.lines().forEach(out::println);
        if (summaries.more()) {
            out.println(
                    "Showing only the " + firstOnes() + summaries.found().size()
                            + ". Use --limit N to show more, or --group to count them by problem.");
        }
    }

    private static String waitsFor(JsonNode one) {
        if (one.path("finished").asBoolean()) {
            return Words.NOTHING;
        }
        if (one.path("paused").asBoolean()) {
            return "an operator: " + Words.text(one, "pausedReason");
        }
        if (one.path("blocked").asBoolean() || one.path("incident").asBoolean()) {
            return "an operator: " + Words.text(one, "lastError");
        }
        String target = Words.text(one, "target");
        if (target.isEmpty()) {
            return Words.text(one, "state").equals(State.TRYING.name()) ? "its caller" : Words.NOTHING;
        }
        return one.has("lastError") ? target + ": " + Words.text(one, "lastError") : target;
    }

    private void groups(Groups groups, Instant now, PrintWriter out) {
        if (json) {
            out.println(Words.json(groups.json()));
            return;
        }
        if (groups.rows().isEmpty()) {
            out.println(none());
            return;
        }
        Table table = new Table("COUNT", "ATTENTION", "WAITS FOR", "ERROR", "OLDEST", "EXAMPLE");
        for (Groups.Row row : groups.rows()) {
            table.row(Integer.toString(row.count()), Integer.toString(row.needAttention()), row.target(),
                    Words.clipped(row.error(), MAX_WAITS_CHARS),
                    Words.orNothing(Words.ago(row.oldest(), "createdAt", now)), Words.text(row.oldest(), "gid"));
        }
        table.lines().forEach(out::println);
        if (groups.more()) {
            out.println("Only the " + firstOnes() + groups.looked() + " were examined. Use --limit N to include more.");
        }
    }
}
