package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Fields;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** An action that applies to one transaction at once, and to a batch after a "yes". */
abstract class RoutineAction extends ActionCommand {

    private static final String SELECTION = "Acts on one transaction or on all that match a filter. A filter requires confirmation or --yes.";

    @Option(names = "--yes", description = "Skips the confirmation prompt when a filter is used.")
    private boolean yes;

    RoutineAction(Prompt prompt) {
        super(prompt);
    }

    @Override
    boolean confirm(JsonNode transaction) {
        Notices.warnings(transaction, action()).forEach(err()::println);
        return true;
    }

    @Override
    boolean isBatchConfirmedByOption() {
        return yes;
    }

    @Override
    boolean confirm(int count) {
        String question = action() + " " + Fields.counted(count, "transaction", "transactions") + "? Type yes: ";
        if (yes || prompt.isAvailable() && prompt.ask(question).equalsIgnoreCase("yes")) {
            return true;
        }
        err().println(prompt.isAvailable()
                ? "holdfast: not confirmed"
                : "holdfast: confirmation required: add --yes or run the command in a terminal");
        return false;
    }

    /** An action that leads to calls, whose result the operator wants to see. */
    abstract static class Calling extends RoutineAction {

        private static final int MAX_SECONDS = 40;

        @Option(names = "--wait", paramLabel = "SECONDS", description = "Seconds to wait for a single transaction to finish, 0 to "
                + MAX_SECONDS + " (default: ${DEFAULT-VALUE}).")
        private int waitSeconds = 5;

        Calling(Prompt prompt) {
            super(prompt);
        }

        boolean isForced() {
            return false;
        }

        @Override
        void check() {
            if (isForced() && selection.single().isEmpty()) {
                throw usage("--force applies to one transaction; specify its GID");
            }
            requireRange("--wait", waitSeconds, 0, MAX_SECONDS);
        }

        @Override
        ObjectNode request(String gid) {
            return isForced() ? audit().put("force", true) : audit();
        }

        @Override
        List<String> warnings(JsonNode transaction) {
            return TransactionFields.pausedServer(transaction).map("Warning: "::concat).stream().toList();
        }

        @Override
        void await(ServerClient client, String gid) throws ClientException, InterruptedException {
            if (waitSeconds > 0) {
                client.get(TransactionApi.path(gid, "/wait").with("timeoutMillis", waitSeconds * 1_000));
            }
        }
    }

    @Command(name = "retry", description = {
            "Retries pending calls immediately, without waiting for the backoff. Also retries blocked Seata branches.",
            SELECTION})
    static final class Retry extends Calling {

        Retry(Prompt prompt) {
            super(prompt);
        }
    }

    @Command(name = "pause", description = {
            "Suspends the coordinator's calls until an operator resumes them. Deadlines still apply, and clients keep running.",
            SELECTION})
    static final class Pause extends RoutineAction {

        Pause(Prompt prompt) {
            super(prompt);
        }
    }

    @Command(name = "resume", description = {
            "Resumes calls to participants for paused transactions, or releases those that are held after a restore.",
            SELECTION})
    static final class Resume extends Calling {

        @Option(names = "--force", description = "Resumes the rollback of one Seata transaction although it may have continued after a restored backup.")
        private boolean force;

        Resume(Prompt prompt) {
            super(prompt);
        }

        @Override
        boolean isForced() {
            return force;
        }
    }
}
