package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ClientCommand;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Fields;
import io.holdfast.runtime.process.ShellText;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * An operator's action on one transaction or on a batch. The name of the command is the server's name for the action. Exit codes: 0 done,
 * or nothing to do; 1 the server refused; 2 usage, or the action was not confirmed.
 */
abstract class ActionCommand extends ClientCommand {

    private static final int MAX_SHOWN = 20;

    final Prompt prompt;

    @Mixin
    final Selection selection = new Selection();

    @Option(names = "--actor", paramLabel = "NAME", description = "Operator name to record in the audit trail (default: the operating system user).")
    String actor = System.getProperty("user.name", "");

    @Option(names = "--reason", paramLabel = "TEXT", description = "Reason to record in the audit trail.")
    private @Nullable String reason;

    @Option(names = "--dry-run", description = "Shows the effect without changing anything.")
    private boolean dryRun;

    @Option(names = "--json", description = "Prints JSON.")
    private boolean json;

    ActionCommand(Prompt prompt) {
        this.prompt = prompt;
    }

    /** Checks the options of the subclass, before any request. */
    void check() {
    }

    /** Whether to act on one transaction; if not, the reason was printed. */
    abstract boolean confirm(JsonNode transaction);

    /** Whether to act on so many transactions; if not, the reason was printed. */
    abstract boolean confirm(int count);

    /** Whether an option confirms a batch, so that there is no prompt. */
    abstract boolean isBatchConfirmedByOption();

    /** The request for one transaction. */
    ObjectNode request(String gid) {
        return audit();
    }

    /** Waits for the effect on one transaction. */
    void await(ServerClient client, String gid) throws ClientException, InterruptedException {
    }

    /** Shown before the action on one transaction, and before its dry run. */
    List<String> warnings(JsonNode transaction) {
        return List.of();
    }

    /** Shown after the list of matches. */
    List<String> warnings(Matches matches) {
        return matches.shown().stream().flatMap(one -> warnings(one).stream()).distinct().toList();
    }

    /**
     * Why so many are too many. An action with a limit shows every match, because operators should not confirm what they have not seen.
     *
     * @return empty if the action has no limit
     */
    Optional<String> limit() {
        return Optional.empty();
    }

    Batch.Result apply(ServerClient client, Batch batch, Matches matches) throws ClientException, InterruptedException {
        return batch.apply(matches.gids());
    }

    /** The refusals that make the command fail. */
    List<Batch.Refusal> problems(Batch.Result result) {
        return result.problems();
    }

    /** Follows "ACTION requested by ACTOR". */
    String totals(Batch.Result result) {
        return " for " + result.applied() + " of them";
    }

    final String action() {
        return commandLine().getCommandName();
    }

    final void requireReason() {
        if (reason == null || reason.isBlank()) {
            throw usage(action() + " requires --reason for the audit trail");
        }
    }

    /** The fields of a request that the audit trail records. */
    final ObjectNode audit() {
        return Json.object().put("actor", actor).put("reason", reason).removeNulls();
    }

    /** Prints a line, unless the output is JSON. */
    final void progress(String line) {
        if (!json) {
            out().println(line);
        }
    }

    @Override
    protected final int run(ServerClient client) throws ClientException, InterruptedException {
        selection.check(commandLine());
        check();
        Optional<String> id = selection.single();
        return id.isPresent() ? runSingle(client, id.get()) : runBatch(client);
    }

    private int runSingle(ServerClient client, String id) throws ClientException, InterruptedException {
        JsonNode transaction = TransactionApi.byGidOrKey(client, id);
        Optional<String> ambiguity = TransactionApi.ambiguity(client, id, transaction);
        if (ambiguity.isPresent()) {
            throw new ClientException("no changes were made: " + ambiguity.get() + ". Select one with --gid");
        }
        String gid = transaction.path("gid").asText();
        String state = Fields.text(transaction, "stateText");
        warnings(transaction).forEach(err()::println);
        if (dryRun) {
            String effect = Notices.effect(transaction, action());
            out().println(json
                    ? Json.line(Json.object().put("dryRun", true).put("gid", gid).put("effect", effect))
                    : ShellText.oneLine(gid) + " is " + state + ".\n" + effect + "\nNo changes were made.");
            return ExitCode.OK;
        }
        if (transaction.path("finished").asBoolean()) {
            throw new ClientException(gid + " is finished: " + state);
        }
        if (!confirm(transaction)) {
            return ExitCode.USAGE;
        }
        applySingle(client, gid);
        return ExitCode.OK;
    }

    private void applySingle(ServerClient client, String gid) throws ClientException, InterruptedException {
        try {
            client.post(TransactionApi.path(gid, "/operator/" + action()), request(gid));
        } catch (ClientException e) {
            throw e.adviseIfUnknown("The command may have been applied: check with "
                    + TransactionFields.command("tx show", gid, server.again()) + ", or run it again");
        }
        String requested = ShellText.oneLine(action() + " of " + gid + ": requested by " + actor);
        JsonNode result;
        try {
            await(client, gid);
            result = client.get(TransactionApi.path(gid, ""));
        } catch (ClientException e) {
            throw new ClientException(requested + ", but the resulting state could not be read: " + e.getMessage(), e);
        }
        if (json) {
            out().println(Json.line(result));
            return;
        }
        out().println(requested + ".");
        out().println("State: " + Fields.text(result, "stateText") + ".");
        Notices.texts(result.path("remainingWork")).forEach(out()::println);
        if (!result.path("finished").asBoolean()) {
            out().println(Fields.text(result, "whyStuck"));
            out().println(Fields.text(result, "ifNothingIsDone"));
        }
    }

    private int runBatch(ServerClient client) throws ClientException, InterruptedException {
        Batch batch = new Batch(client, action(), audit(), selection.json());
        Batch.Found found = batch.dryRun();
        found.notices().forEach(err()::println);
        int count = found.gids().size();
        Optional<String> excess = limit().filter(_ -> count > Batch.MAX_AT_ONCE)
                .map(limit -> count + " match, but " + limit);
        Matches matches = Matches.read(client, found.gids(),
                limit().isPresent() && excess.isEmpty() ? count : MAX_SHOWN);
        show(matches);
        if (dryRun || count == 0) {
            report(matches, Batch.Result.NONE, "No changes were made." + excess.map(" "::concat).orElse(""));
            return ExitCode.OK;
        }
        excess.ifPresent(why -> err().println("holdfast: no changes were made: " + why));
        if (excess.isPresent() || !confirm(count)) {
            report(matches, Batch.Result.NONE, "No changes were made.");
            return ExitCode.USAGE;
        }
        Batch.Result result = apply(client, batch, matches);
        report(matches, result, action() + " requested by " + ShellText.oneLine(actor) + totals(result) + ".");
        List<Batch.Refusal> problems = problems(result);
        problems.forEach(one -> err().println(ShellText.oneLine("holdfast: " + one.gid() + ": " + one.message())));
        return problems.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    /** With {@code --json}, the list is only for the person at the prompt. */
    private void show(Matches matches) {
        PrintWriter to = json ? err() : out();
        if (!json || !dryRun && prompt.isAvailable() && !isBatchConfirmedByOption()) {
            matches.print(to);
        }
        warnings(matches).forEach(to::println);
    }

    private void report(Matches matches, Batch.Result result, String summary) {
        ObjectNode report = Json.object().put("dryRun", dryRun).setAll(matches.json());
        report.put("applied", result.applied()).putPOJO("refused", result.refused());
        out().println(json ? Json.line(report) : summary);
    }
}
