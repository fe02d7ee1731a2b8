package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ClientException;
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
        "Marks a transaction as manually settled. Calls to participants stop and their reservations"
                + " remain; only row locks are released. This does not change the decision and cannot be undone.",
        "Requires --reason and a confirmation: --confirm for one transaction, --confirm-count for a"
                + " filter, or the prompt in a terminal. With a filter, settles exactly the listed transactions, one at a time.",
        "With --incidents, settles any number of incidents, which hold nothing."}, mixinStandardHelpOptions = true)
final class TxSettleCommand extends OrderCommand {

    /** More than one person can check. */
    private static final int MAX_AT_ONCE = 1_000;

    @Option(names = "--confirm", paramLabel = "GID", description = "Confirms settling one transaction. Must equal its gid.")
    private @Nullable String confirm;

    @Option(names = "--confirm-count", paramLabel = "N", description = "Confirms settling by filter. Must equal the number of matches, which --dry-run shows.")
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
            throw usage("settle requires --reason for the audit trail");
        }
        if (isAboutOne() && confirmCount != null) {
            throw usage("--confirm-count applies to a filter; use --confirm GID for one transaction");
        }
        if (!isAboutOne() && confirm != null) {
            throw usage("--confirm applies to one transaction; use --confirm-count N with a filter");
        }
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
            err.println("holdfast: no changes were made: to settle the transaction, add --confirm"
                    + (gid.startsWith("-") ? "=" : " ") + TerminalText.argument(gid));
            return false;
        }
        if (confirm != null) {
            Notices.warnings(transaction, action()).forEach(err::println);
            err.flush();
        }
        return true;
    }

    @Override
    List<String> warnings(Matches matches) {
        // The first incident stands for all.
        return isAboutIncidents() && !matches.shown().isEmpty()
                ? Notices.warnings(matches.shown().getFirst(), action())
                : matches.warnings(action());
    }

    @Override
    boolean isManyConfirmedAlready() {
        return confirmCount != null;
    }

    @Override
    String tooMany(int count) {
        return count <= MAX_AT_ONCE || isAboutIncidents()
                ? ""
                : count + " match, but at most " + MAX_AT_ONCE
                        + " can be settled at once; narrow the filter, for example with --target or --to";
    }

    /** All of them, because operators should not confirm transactions that they have not seen. */
    @Override
    int shown(int count) {
        return count <= MAX_AT_ONCE && !isAboutIncidents() ? count : super.shown(count);
    }

    @Override
    boolean confirmed(int count, PrintWriter err) {
        String typed = confirmCount == null ? "" : confirmCount.toString();
        if (confirmCount == null && prompt.isThere()) {
            typed = prompt.ask(Words.counted(count, "transaction", "transactions")
                    + " would be settled without releasing any reservations. Type the number to settle them: ");
        }
        if (!typed.equals(Integer.toString(count))) {
            err.println(
                    "holdfast: no changes were made: " + count + " match; to settle them, add --confirm-count "
                            + count);
            return false;
        }
        return true;
    }

    @Override
    void complete(ObjectNode order, String confirmedGid) {
        order.put("confirmGid", confirmedGid);
    }

    @Override
    Batch.Done carryOut(ServerClient client, Batch batch, Batch.Found found, Matches matches, Consumer<String> told)
            throws ClientException, InterruptedException {
        return isAboutIncidents()
                ? batch.carryOut(found)
                : new SettleEach(client, signed(), told).carryOut(matches.shown());
    }

    @Override
    String sum(Batch.Done done) {
        return "settle requested by " + Words.clean(actor()) + ": " + SettleEach.totals(done);
    }
}
