package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;

/** {@code holdfast tx pause}. */
@Command(name = "pause", description = {
        "Stops the calls to participants until an operator resumes them. A deadline still decides.",
        "For one transaction, or for all that match a filter; the latter needs a confirmation or --yes."}, mixinStandardHelpOptions = true)
final class TxPauseCommand extends HarmlessOrder {

    TxPauseCommand(Prompt prompt) {
        super(prompt);
    }

    @Override
    String action() {
        return "pause";
    }

    @Override
    String effect(JsonNode transaction) {
        if (transaction.path("finished").asBoolean()) {
            return "It is finished: the order would be refused.";
        }
        return "No participant would be called until an operator resumes it, and what is held stays held; a call in progress still"
                + " counts, and a deadline still decides.";
    }
}
