package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Option;

/** An order that needs no typed gid. For one transaction it is carried out at once; for many it needs a confirmation. */
abstract class HarmlessOrder extends OrderCommand {

    @Option(names = "--yes", description = "Skips the confirmation prompt when a filter is used.")
    private boolean yes;

    HarmlessOrder(Prompt prompt) {
        super(prompt);
    }

    @Override
    boolean confirmed(JsonNode transaction, PrintWriter err) {
        Notices.warnings(transaction, action()).forEach(err::println);
        err.flush();
        return true;
    }

    @Override
    boolean isManyConfirmedAlready() {
        return yes;
    }

    @Override
    boolean confirmed(int count, PrintWriter err) {
        if (yes) {
            return true;
        }
        if (!prompt.isThere()) {
            err.println("holdfast: confirmation required: add --yes or run the command in a terminal");
            return false;
        }
        String question = action() + " " + Words.counted(count, "transaction", "transactions") + "? Type yes: ";
        boolean said = prompt.ask(question).equalsIgnoreCase("yes");
        if (!said) {
            err.println("holdfast: not confirmed");
        }
        return said;
    }

    /** Orders that lead to calls: the operator wants to see their result. */
    abstract static class Calling extends HarmlessOrder {

        private static final int MAX_SECONDS = 40;

        @Option(names = "--wait", paramLabel = "SECONDS", defaultValue = "5", description = "Seconds to wait for a single transaction to finish, 0 to "
                + MAX_SECONDS + " (default: ${DEFAULT-VALUE}).")
        private int waitSeconds = 5;

        Calling(Prompt prompt) {
            super(prompt);
        }

        boolean isForced() {
            return false;
        }

        @Override
        void complete(ObjectNode order, String confirmedGid) {
            if (isForced()) {
                order.put("force", true);
            }
        }

        @Override
        void check() {
            super.check();
            if (isForced() && !isAboutOne()) {
                throw usage("--force applies to one transaction; specify its GID");
            }
            if (waitSeconds < 0 || waitSeconds > MAX_SECONDS) {
                throw usage("--wait=" + waitSeconds + " is out of range; allowed: 0 to " + MAX_SECONDS);
            }
        }

        @Override
        List<String> warnings(Matches matches) {
            return matches.shown().stream().flatMap(one -> warningsForOne(one).stream()).distinct().toList();
        }

        @Override
        List<String> warningsForOne(JsonNode transaction) {
            return Cases.pausedServer(transaction).map(text -> "Warning: " + text).stream().toList();
        }

        @Override
        void after(ServerClient client, String found) throws ClientException, InterruptedException {
            if (waitSeconds > 0) {
                client.get(Cases.path(found, "/wait?timeoutMillis=" + waitSeconds * 1_000));
            }
        }
    }
}
