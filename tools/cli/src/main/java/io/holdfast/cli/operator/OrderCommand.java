package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * An order for one transaction, or for all that match a filter. Exit codes: 0 done, or nothing to do; 1 the server refused; 2 usage, or the
 * order was not confirmed.
 */
abstract class OrderCommand implements Callable<Integer> {

    static final int OK = 0;
    static final int FAILED = 1;
    static final int NOT_CONFIRMED = 2;
    private static final int MANY_SHOWN = 20;
    private static final Batch.Done NOTHING_DONE = new Batch.Done(0, List.of());

    final Prompt prompt;

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Parameters(arity = "0..1", paramLabel = "GID", description = "The transaction to act on. Omit it to select transactions with the filter options.")
    private @Nullable String gid;

    @Option(names = "--gid", paramLabel = "GID", description = "Selects exactly this transaction instead of using a filter. Repeat the option for up to 1,000 transactions.")
    private List<String> gids = List.of();

    @Mixin
    private FilterOptions filter = new FilterOptions();

    @Option(names = "--target", paramLabel = "HOST:PORT", description = "Selects transactions with a pending call to this participant. Use service:NAME for a discovered service.")
    private @Nullable String target;

    @Option(names = "--error-contains", paramLabel = "TEXT", description = "Selects transactions whose last error contains this text, for example 'no connection'."
            + " The error can include the start of the response body.")
    private @Nullable String errorContains;

    @Option(names = "--reason", paramLabel = "TEXT", description = "Reason to record in the audit trail.")
    private @Nullable String reason;

    @Option(names = "--actor", paramLabel = "NAME", description = "Operator name to record in the audit trail (default: the operating system user).")
    private String actor = System.getProperty("user.name", "");

    @Option(names = "--dry-run", description = "Shows the effect without changing anything.")
    private boolean dryRun;

    @Option(names = "--json", description = "Prints JSON.")
    private boolean json;

    OrderCommand(Prompt prompt) {
        this.prompt = prompt;
    }

    /** The server's name for this order. */
    abstract String action();

    /** The effect on one transaction, which is shown before the order. */
    String effect(JsonNode transaction) {
        return Notices.effect(transaction, action());
    }

    /** Whether to give the order for one transaction; if not, the reason was printed. */
    abstract boolean confirmed(JsonNode transaction, PrintWriter err);

    /** Whether to give the order for so many transactions; if not, the reason was printed. */
    abstract boolean confirmed(int count, PrintWriter err);

    /** Whether the options already confirm an order for many, so that no question is needed. */
    abstract boolean isManyConfirmedAlready();

    /** Adds the fields that an order for one transaction needs besides actor and reason. */
    void complete(ObjectNode order, String confirmedGid) {
    }

    /** Why an order for so many transactions is not possible; empty if it is. */
    String tooMany(int count) {
        return "";
    }

    /** How many of so many transactions are shown before the confirmation. */
    int shown(int count) {
        return Math.min(count, MANY_SHOWN);
    }

    /** Carries out the order for many; {@code told} receives lines about single transactions. */
    Batch.Done carryOut(ServerClient client, Batch batch, Batch.Found found, Matches matches, Consumer<String> told)
            throws ClientException, InterruptedException {
        return batch.carryOut(found);
    }

    /** The refusals that make the command fail. */
    List<JsonNode> problems(Batch.Done done) {
        return done.problems();
    }

    /** The result in one sentence, without its full stop. */
    String sum(Batch.Done done) {
        return action() + " requested by " + Words.clean(actor) + " for " + done.applied() + " of them";
    }

    String actor() {
        return actor;
    }

    boolean isAboutOne() {
        return gid != null;
    }

    boolean isAboutIncidents() {
        return filter.selectsIncidents();
    }

    /** Called after the order was carried out. */
    void after(ServerClient client, String found) throws ClientException, InterruptedException {
    }

    @Nullable
    String reason() {
        return reason;
    }

    ParameterException usage(String message) {
        return new ParameterException(commandLine(), message);
    }

    private CommandLine commandLine() {
        return Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine();
    }

    /** Checks the options before any question. */
    void check() {
        checkFilterValues();
        boolean some = !filter.isEmpty() || target != null || errorContains != null;
        if (gid != null && some) {
            throw usage("Specify either a GID or a filter, not both");
        }
        if (!gids.isEmpty() && (gid != null || some)) {
            throw usage("--gid cannot be combined with a GID argument or a filter");
        }
        if (gid == null && gids.isEmpty() && !some) {
            throw usage("Specify a GID, or a filter such as --needs-attention or --target HOST:PORT");
        }
    }

    /** An ignored condition would select more transactions than the operator intended. */
    private void checkFilterValues() {
        if (target != null && (target.isBlank() || target.contains("/"))) {
            throw usage("--target is '" + Words.clean(target) + "'; allowed: HOST:PORT, without a scheme or path");
        }
        if (errorContains != null && errorContains.isBlank()) {
            throw usage("--error-contains is empty; specify a text, or omit the option");
        }
        filter.check(commandLine());
    }

    /** Consequences for the matching transactions that their list does not show. */
    List<String> warnings(Matches matches) {
        return List.of();
    }

    /** Warnings for a single transaction, shown before a command or its dry run. */
    List<String> warningsForOne(JsonNode transaction) {
        return List.of();
    }

    @Override
    public Integer call() throws ClientException, InterruptedException {
        check();
        PrintWriter out = commandLine().getOut();
        PrintWriter err = commandLine().getErr();
        String one = gid;
        try (ServerClient client = server.open()) {
            return one == null ? all(client, out, err) : one(client, one, out, err);
        } finally {
            out.flush();
            err.flush();
        }
    }

    private int one(ServerClient client, String id, PrintWriter out, PrintWriter err)
            throws ClientException, InterruptedException {
        JsonNode transaction = Cases.byGidOrKey(client, id);
        Optional<String> ambiguity = Cases.ambiguity(client, id, transaction);
        if (ambiguity.isPresent()) {
            throw new ClientException("no changes were made: " + ambiguity.get() + ". Select one with --gid");
        }
        String found = transaction.path("gid").asText();
        warningsForOne(transaction).forEach(err::println);
        err.flush();
        if (dryRun) {
            if (json) {
                out.println(Words.json(
                        Json.object().put("dryRun", true).put("gid", found).put("effect", effect(transaction))));
            } else {
                out.println(Words.clean(found) + " is " + Words.text(transaction, "stateText") + ".");
                out.println(effect(transaction));
                out.println("No changes were made.");
            }
            return OK;
        }
        if (transaction.path("finished").asBoolean()) {
            throw new ClientException(Words.clean(found) + " is finished: " + Words.text(transaction, "stateText"));
        }
        if (!confirmed(transaction, err)) {
            return NOT_CONFIRMED;
        }
        ObjectNode order = signed();
        complete(order, found);
        order(client, found, order);
        JsonNode done = end(client, found);
        if (json) {
            out.println(Words.json(done));
        } else {
            tell(done, found, out);
        }
        return OK;
    }

    private void order(ServerClient client, String found, ObjectNode order)
            throws ClientException, InterruptedException {
        try {
            client.post(Cases.path(found, "/operator/" + action()), order);
        } catch (ClientException e) {
            if (!e.mayHaveBeenDone()) {
                throw e;
            }
            throw new ClientException(e.getMessage() + ". The command may have been applied: check with "
                    + Words.command("tx show", found, server.again()) + ", or run it again", e);
        }
    }

    private JsonNode end(ServerClient client, String found) throws ClientException, InterruptedException {
        try {
            after(client, found);
            return client.get(Cases.path(found));
        } catch (ClientException e) {
            throw new ClientException(action() + " of " + Words.clean(found) + ": requested by " + Words.clean(actor)
                    + ", but the resulting state could not be read: " + e.getMessage(), e);
        }
    }

    private void tell(JsonNode done, String found, PrintWriter out) {
        out.println(action() + " of " + Words.clean(found) + ": requested by " + Words.clean(actor) + ".");
        out.println("State: " + Words.text(done, "stateText") + ".");
        Notices.texts(done.path("remainingWork")).forEach(out::println);
        if (!done.path("finished").asBoolean()) {
            out.println(Words.text(done, "whyStuck"));
            out.println(Words.text(done, "ifNothingIsDone"));
        }
    }

    /** Actor and reason of the order. */
    ObjectNode signed() {
        ObjectNode order = Json.object().put("actor", actor);
        if (reason != null) {
            order.put("reason", reason);
        }
        return order;
    }

    private int all(ServerClient client, PrintWriter out, PrintWriter err)
            throws ClientException, InterruptedException {
        ObjectNode order = signed();
        ObjectNode which = filter.json();
        if (target != null) {
            which.put("target", target);
        }
        if (errorContains != null) {
            which.put("errorContains", errorContains);
        }
        if (gids.isEmpty()) {
            order.set("filter", which);
        } else {
            gids.forEach(order.putArray("gids")::add);
        }
        Batch batch = new Batch(client, action(), order);
        Batch.Found found = batch.look();
        int count = found.gids().size();
        found.notices().forEach(err::println);
        err.flush();
        Matches matches = Matches.read(client, found.gids(), shown(count));
        list(matches, out, err);
        String tooMany = tooMany(count);
        if (dryRun || count == 0) {
            end(found, matches, NOTHING_DONE, "No changes were made." + (tooMany.isEmpty() ? "" : " " + tooMany), out);
            return OK;
        }
        if (!tooMany.isEmpty()) {
            err.println("holdfast: no changes were made: " + tooMany);
        }
        if (!tooMany.isEmpty() || !confirmed(count, err)) {
            end(found, matches, NOTHING_DONE, "No changes were made.", out);
            return NOT_CONFIRMED;
        }
        Batch.Done done = carryOut(client, batch, found, matches, line -> told(line, out));
        end(found, matches, done, sum(done) + ".", out);
        problems(done).forEach(
                one -> err.println("holdfast: " + Words.text(one, "gid") + ": " + Words.text(one, "message")));
        return problems(done).isEmpty() ? OK : FAILED;
    }

    /** Shows the matches before any question or order. */
    private void list(Matches matches, PrintWriter out, PrintWriter err) {
        boolean asks = !dryRun && prompt.isThere() && !isManyConfirmedAlready();
        if (!json || asks) {
            PrintWriter to = json ? err : out;
            matches.lines().forEach(to::println);
            to.flush();
        }
        PrintWriter warned = json ? err : out;
        warnings(matches).forEach(warned::println);
        warned.flush();
    }

    private void told(String line, PrintWriter out) {
        if (!json) {
            out.println(line);
            out.flush();
        }
    }

    private void end(Batch.Found found, Matches matches, Batch.Done done, String end, PrintWriter out) {
        out.println(json ? Words.json(Batch.json(found, matches, done, dryRun)) : end);
    }
}
