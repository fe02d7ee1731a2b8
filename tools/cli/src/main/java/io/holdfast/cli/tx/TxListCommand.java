package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.State;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.Query;
import io.holdfast.cli.client.ReportCommand;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.TransactionList;
import io.holdfast.cli.output.Fields;
import io.holdfast.cli.output.Table;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "list", description = {
        "Lists transactions, oldest first. By default, lists only unfinished transactions.",
        "'!' marks transactions that need attention."})
final class TxListCommand extends ReportCommand {

    private static final int MAX_LIMIT = 100_000;
    private static final int MAX_WAITS_CHARS = 120;

    @Mixin
    private FilterOptions filter = new FilterOptions();

    @Option(names = "--text", paramLabel = "TEXT", description = "Searches gids, business keys, labels, reasons and errors, ignoring case. Includes finished transactions.")
    private @Nullable String text;

    @Option(names = "--trace", paramLabel = "ID", description = "Finds the transactions of a trace, including finished ones.")
    private @Nullable String trace;

    @Option(names = "--parent", paramLabel = "GID", description = "Finds the transactions nested in this one, including finished ones.")
    private @Nullable String parent;

    @Option(names = "--participant", paramLabel = "HOST:PORT", description = "Finds the transactions that involve this participant, including finished ones. Use branch:NAME for a Java branch or workflow.")
    private @Nullable String participant;

    @Option(names = "--business-key", paramLabel = "KEY", description = "Finds the transaction with this business key, such as an order number, even if it is finished.")
    private @Nullable String businessKey;

    @Option(names = "--tenant", paramLabel = "NAME", description = "Selects only the transactions of this tenant.")
    private @Nullable String tenant;

    @Option(names = "--label", paramLabel = "NAME=VALUE", parameterConsumer = LabelConsumer.class, description = "Filters by label. Repeat the option to require several labels.")
    private Map<String, String> labels = Map.of();

    @Option(names = "--all", description = "Includes finished transactions.")
    private boolean all;

    @Option(names = "--newest", description = "Lists the newest transactions first.")
    private boolean newest;

    @Option(names = "--total", description = "Prints only the number of matches, or a lower bound if there are too many to count.")
    private boolean total;

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of transactions to list, 1 to "
            + MAX_LIMIT + " (default: ${DEFAULT-VALUE}).")
    private int limit = 50;

    @Override
    protected JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        filter.check(commandLine());
        requireRange("--limit", limit, 1, MAX_LIMIT);
        if (total) {
            if (commandLine().getParseResult().hasMatchedOption("--limit")) {
                throw usage("--total cannot be combined with --limit");
            }
            ObjectNode page = (ObjectNode) client.get(query().with("limit", 1).with("total", true));
            printNotices(Notices.texts(page.path("notices")));
            return page.retain("total", "totalExact", "searched");
        }
        TransactionList list = TransactionList.read(client, query(), _ -> true, limit);
        printNotices(list.notices());
        ObjectNode report = Json.object();
        report.putArray("transactions").addAll(list.found());
        return report.put("more", list.more());
    }

    private void printNotices(List<String> notices) {
        notices.forEach(notice -> err().println("Note: " + notice));
    }

    private Query query() {
        return filter.addTo(omitsFinished() ? TransactionList.UNFINISHED : TransactionList.ALL)
                .with("text", text).with("trace", trace).with("parent", parent).with("participant", participant)
                .with("businessKey", businessKey).with("tenant", tenant).with("order", newest ? "newest" : null)
                .withEach("label",
                        labels.entrySet().stream().map(label -> label.getKey() + "=" + label.getValue()).toList());
    }

    private boolean omitsFinished() {
        return !all && !filter.selectsStates() && text == null && trace == null && parent == null && participant == null
                && businessKey == null;
    }

    @Override
    protected void print(JsonNode report, Instant now, PrintWriter out) {
        JsonNode transactions = report.path("transactions");
        boolean more = report.path("more").asBoolean();
        if (total) {
            out.println(report.path("totalExact").asBoolean()
                    ? report.path("total").asText()
                    : "At least " + report.path("total").asInt() + ": only "
                            + report.at("/searched/transactions").asLong() + " transactions were examined.");
        } else if (transactions.isEmpty()) {
            out.println(more
                    ? "No match so far, but there are too many transactions to search them all."
                    : "No " + (omitsFinished() ? "unfinished " : "") + "transaction matches.");
        } else {
            table(transactions, now).print(out);
            if (more) {
                out.println("Showing only the " + (newest ? "newest " : "oldest ") + transactions.size()
                        + ". Use --limit N to show more, or tx overview to count them by cause.");
            }
        }
    }

    private static Table table(JsonNode transactions, Instant now) {
        return new Table(transactions)
                .column("", one -> one.path("needsAttention").asBoolean() ? "!" : "")
                .column("GID", "gid")
                .column("TYPE", TransactionFields::type)
                .column("AGE", one -> Fields.age(one, "createdAt", now))
                .column("STATE", "stateText")
                .column("DECISION", TransactionFields::decision)
                .column("WAITS FOR", one -> Fields.clipped(waitsFor(one), MAX_WAITS_CHARS));
    }

    private static String waitsFor(JsonNode one) {
        if (one.path("finished").asBoolean()) {
            return "";
        }
        if (one.path("paused").asBoolean()) {
            return "an operator: " + Fields.text(one, "pausedReason");
        }
        if (one.path("blocked").asBoolean() || one.path("incident").asBoolean()) {
            return "an operator: " + Fields.text(one, "lastError");
        }
        if (one.has("dueAt") && !one.has("lastError")
                && Instant.parse(Fields.text(one, "dueAt")).isAfter(Instant.now())) {
            return "its delay, until " + Fields.text(one, "dueAt");
        }
        String target = Fields.text(one, "target");
        if (target.isEmpty()) {
            if (one.has("waits")) {
                JsonNode wait = one.path("waits").path(0);
                return (wait.has("signal") ? "signal " + Fields.text(wait, "signal") : "a timer") + " until "
                        + Fields.text(wait, "until");
            }
            return Fields.text(one, "state").equals(State.TRYING.name()) ? "its caller" : "";
        }
        return one.has("lastError") ? target + ": " + Fields.text(one, "lastError") : target;
    }
}
