package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;

/** {@code holdfast tx retry}. */
@Command(name = "retry", description = {"Retries pending calls immediately, without waiting for the backoff.",
        "Acts on one transaction or on all that match a filter. A filter requires confirmation or --yes."}, mixinStandardHelpOptions = true)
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
            return "The transaction is finished, so the command would be rejected.";
        }
        return transaction.path("paused").asBoolean()
                ? "The transaction is paused, so no participant would be called until it is resumed."
                : "Pending calls would be retried immediately. The decision would not change.";
    }
}
