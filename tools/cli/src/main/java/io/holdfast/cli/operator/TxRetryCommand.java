package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;

/** {@code holdfast tx retry}. */
@Command(name = "retry", description = {"Makes every call that waits for its next attempt due now.",
        "For one transaction, or for all that match a filter; the latter needs a confirmation or --yes."}, mixinStandardHelpOptions = true)
final class TxRetryCommand extends HarmlessOrder.Calling {

    TxRetryCommand(Prompt prompt) {
        super(prompt);
    }

    @Override
    String action() {
        return "retry";
    }

    @Override
    String effect(JsonNode transaction) {
        if (transaction.path("finished").asBoolean()) {
            return "It is finished: a retry would be refused.";
        }
        return transaction.path("paused").asBoolean()
                ? "It is paused: a retry calls no participant before it is resumed."
                : "Its owed calls would be made now instead of at the next attempt; its decision does not change.";
    }
}
