package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Fields;
import io.holdfast.runtime.process.ShellText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The last resort, so it needs a reason and a typed confirmation. */
@Command(name = "settle", description = {
        "Marks a transaction as manually settled. Calls to participants stop and their reservations"
                + " remain; only row locks are released. This does not change the decision and cannot be undone.",
        "Requires --reason and a confirmation: --confirm for one transaction, --confirm-count for a"
                + " filter, or the prompt in a terminal. With a filter, settles exactly the listed transactions, one at a time.",
        "With --incidents, settles any number of incidents, which hold nothing."})
final class TxSettleCommand extends ActionCommand {

    /** The request was sent, and its outcome is unknown. */
    private static final String NO_ANSWER = "no_answer";
    /** The server stopped responding before the request was sent. */
    private static final String NOT_SENT = "not_ordered";

    @Option(names = "--confirm", paramLabel = "GID", description = "Confirms settling one transaction. Must equal its gid.")
    private @Nullable String confirmGid;

    @Option(names = "--confirm-count", paramLabel = "N", description = "Confirms settling by filter. Must equal the number of matches, which --dry-run shows.")
    private @Nullable Integer confirmCount;

    TxSettleCommand(Prompt prompt) {
        super(prompt);
    }

    @Override
    void check() {
        requireReason();
        if (selection.single().isPresent() && confirmCount != null) {
            throw usage("--confirm-count applies to a filter; use --confirm GID for one transaction");
        }
        if (selection.single().isEmpty() && confirmGid != null) {
            throw usage("--confirm applies to one transaction; use --confirm-count N with a filter");
        }
    }

    @Override
    boolean confirm(JsonNode transaction) {
        String gid = transaction.path("gid").asText();
        if (confirmGid == null) {
            err().println(Notices.effect(transaction, action()));
        }
        if (!isConfirmed(gid, confirmGid, "Type the gid to settle it: ")) {
            err().println("holdfast: no changes were made: to settle the transaction, add --confirm"
                    + (gid.startsWith("-") ? "=" : " ") + ShellText.argument(gid));
            return false;
        }
        if (confirmGid != null) {
            Notices.warnings(transaction, action()).forEach(err()::println);
        }
        return true;
    }

    @Override
    boolean confirm(int count) {
        if (isConfirmed(count, confirmCount, Fields.counted(count, "transaction", "transactions")
                + " would be settled without releasing any reservations. Type the number to settle them: ")) {
            return true;
        }
        err().println(
                "holdfast: no changes were made: " + count + " match; to settle them, add --confirm-count " + count);
        return false;
    }

    private boolean isConfirmed(Object expected, @Nullable Object option, String question) {
        return option == null
                ? prompt.isAvailable() && prompt.ask(question).equals(expected.toString())
                : option.equals(expected);
    }

    @Override
    boolean isBatchConfirmedByOption() {
        return confirmCount != null;
    }

    @Override
    List<String> warnings(Matches matches) {
        // The first incident stands for all.
        return selection.selectsIncidents() && !matches.shown().isEmpty()
                ? Notices.warnings(matches.shown().getFirst(), action())
                : matches.warnings(action());
    }

    @Override
    Optional<String> limit() {
        return selection.selectsIncidents()
                ? Optional.empty()
                : Optional.of("at most " + Batch.MAX_AT_ONCE
                        + " can be settled at once; narrow the filter, for example with --target or --to");
    }

    @Override
    ObjectNode request(String gid) {
        return audit().put("confirmGid", gid);
    }

    /** Settles one at a time, so that the outcome and the remaining work of each are known even if the server stops responding. */
    @Override
    Batch.Result apply(ServerClient client, Batch batch, Matches matches) throws ClientException, InterruptedException {
        if (selection.selectsIncidents()) {
            return super.apply(client, batch, matches);
        }
        List<Batch.Refusal> refused = new ArrayList<>();
        boolean isResponding = true;
        for (JsonNode transaction : matches.shown()) {
            String gid = transaction.path("gid").asText();
            if (!isResponding) {
                refused.add(new Batch.Refusal(gid, NOT_SENT, "not sent: the server had already stopped responding"));
                continue;
            }
            try {
                client.post(TransactionApi.path(gid, "/operator/settle"), request(gid));
                progress("  " + ShellText.oneLine(gid) + ": settled (" + TransactionFields.type(transaction) + ")");
                remainingWork(client, gid).forEach(line -> progress("    " + line));
            } catch (ClientException e) {
                refused.add(refusal(gid, e));
                if (refused.getLast().isFinishedMeanwhile()) {
                    progress("  " + ShellText.oneLine(gid) + ": already finished");
                }
                isResponding = !e.isNoAnswer();
            }
        }
        return new Batch.Result(matches.shown().size() - refused.size(), refused);
    }

    private static Batch.Refusal refusal(String gid, ClientException e) {
        if (e.mayHaveBeenDone()) {
            return new Batch.Refusal(gid, NO_ANSWER, "it may have been settled: check with "
                    + TransactionFields.command("tx show", gid, "") + ", or run the command again: " + e.getMessage());
        }
        return e.isNoAnswer()
                ? new Batch.Refusal(gid, NOT_SENT, "not sent: " + e.getMessage())
                : new Batch.Refusal(gid, e.code().isEmpty() ? "refused" : e.code(), "refused: " + e.getMessage());
    }

    /** The transaction may have progressed since the operator saw its repair instructions. */
    private static List<String> remainingWork(ServerClient client, String gid) throws InterruptedException {
        try {
            return Notices.texts(client.get(TransactionApi.path(gid, "")).path("remainingWork")).stream()
                    .map("Final state: "::concat).toList();
        } catch (ClientException e) {
            return List.of(
                    "Before you repair it, read its final state with " + TransactionFields.command("tx show", gid, ""));
        }
    }

    @Override
    String totals(Batch.Result result) {
        List<Batch.Refusal> problems = result.problems();
        long unknown = problems.stream().filter(one -> one.code().equals(NO_ANSWER)).count();
        long notSent = problems.stream().filter(one -> one.code().equals(NOT_SENT)).count();
        return ": " + result.applied() + " settled, " + (result.refused().size() - problems.size())
                + " already finished, " + (problems.size() - unknown - notSent) + " refused"
                + (unknown == 0 ? "" : ", " + unknown + " without a response")
                + (notSent == 0 ? "" : ", " + notSent + " not sent");
    }
}
