package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;

/** {@code holdfast tx resume}. */
@Command(name = "resume", description = {"Makes the calls of paused transactions again.",
        "For one transaction, or for all that match a filter; the latter needs a confirmation or --yes."}, mixinStandardHelpOptions = true)
final class TxResumeCommand extends HarmlessOrder.Calling {

    TxResumeCommand(Prompt prompt) {
        super(prompt);
    }

    @Override
    String action() {
        return "resume";
    }

    @Override
    String effect(JsonNode transaction) {
        return transaction.path("finished").asBoolean()
                ? "It is finished: the order would be refused."
                : "It would no longer be paused, and its owed calls would be made at once.";
    }
}
