package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.TerminalText;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code holdfast tx settle}: the last resort, so it needs a reason and a second confirmation. */
@Command(name = "settle", description = {
        "Finishes a transaction as settled by hand: no participant is called any more, and what is held stays held."
                + " This changes no decision and cannot be undone.",
        "Needs --reason. For one transaction it needs --confirm with the gid, for many --confirm-count with the number that"
                + " --dry-run shows; on a terminal it asks for these. Of many it settles exactly those that it lists, one after the other."}, mixinStandardHelpOptions = true)
final class TxSettleCommand extends OrderCommand {

    /** More than one person can check. */
    private static final int MAX_AT_ONCE = 1_000;

    @Option(names = "--confirm", paramLabel = "GID", description = "For one: its gid, as a confirmation.")
    private @Nullable String confirm;

    @Option(names = "--confirm-count", paramLabel = "N", description = "For many: their number, as a confirmation.")
    private @Nullable Integer confirmCount;

    TxSettleCommand(Prompt prompt) {
        super(prompt);
    }

    @Override
    String action() {
        return "settle";
    }

    @Override
    void check() {
        super.check();
        String why = reason();
        if (why == null || why.isBlank()) {
            throw usage("settle needs --reason: it is kept in the audit trail");
        }
        if (isAboutOne() && confirmCount != null) {
            throw usage("--confirm-count is for a filter; one transaction is confirmed with --confirm GID");
        }
        if (!isAboutOne() && confirm != null) {
            throw usage("--confirm is for one transaction; those of a filter are confirmed with --confirm-count N");
        }
    }

    @Override
    String effect(JsonNode transaction) {
        if (transaction.path("finished").asBoolean()) {
            return "It is finished: the order would be refused.";
        }
        List<String> held = Matches.held(transaction);
        return "It would be finished as settled by hand: no participant is called any more. "
                + (transaction.has("decision")
                        ? "Its decision, " + Words.text(transaction, "decision") + ", does not change. "
                        : "It stays undecided forever. ")
                + (held.isEmpty()
                        ? "Nothing is held."
                        : "Still held, to be confirmed or released by you at the participants: "
                                + String.join(", ", held)
                                + ".");
    }

    @Override
    boolean confirmed(JsonNode transaction, PrintWriter err) {
        String gid = transaction.path("gid").asText();
        String typed = confirm;
        if (typed == null) {
            err.println(effect(transaction));
            typed = prompt.isThere() ? prompt.ask("Type the gid to settle it: ") : "";
        }
        if (!typed.equals(gid)) {
            err.println("holdfast: nothing was done: to settle it, confirm with --confirm"
                    + (gid.startsWith("-") ? "=" : " ") + TerminalText.argument(gid));
            return false;
        }
        return true;
    }

    @Override
    boolean isManyConfirmedAlready() {
        return confirmCount != null;
    }

    @Override
    String tooMany(int count) {
        return count <= MAX_AT_ONCE
                ? ""
                : count + " match, and " + MAX_AT_ONCE
                        + " at most are settled at once: narrow it down, for example with --target or --to";
    }

    /** All of them, because operators should not confirm transactions that they have not seen. */
    @Override
    int shown(int count) {
        return count <= MAX_AT_ONCE ? count : super.shown(count);
    }

    @Override
    boolean confirmed(int count, PrintWriter err) {
        String typed = confirmCount == null ? "" : confirmCount.toString();
        if (confirmCount == null && prompt.isThere()) {
            typed = prompt.ask(Words.counted(count, "transaction", "transactions")
                    + " would be finished, with what they hold still held. Type the number to settle them: ");
        }
        if (!typed.equals(Integer.toString(count))) {
            err.println(
                    "holdfast: nothing was done: " + count + " match, and to settle them that has to be confirmed with"
                            + " --confirm-count " + count);
            return false;
        }
        return true;
    }

    @Override
    void complete(ObjectNode order, String confirmedGid) {
        order.put("confirmGid", confirmedGid);
    }

    @Override
    Batch.Done carryOut(ServerClient client, Batch batch, Batch.Found found, Consumer<String> told)
            throws InterruptedException {
        return new SettleEach(client, signed(), told).carryOut(found.gids());
    }

    @Override
    String sum(Batch.Done done) {
        return "settle ordered as " + Words.clean(actor()) + ": " + SettleEach.totals(done);
    }
}
