package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;

/** {@code holdfast tx pause}. */
@Command(name = "pause", description = {
        "Suspends calls to participants until an operator resumes them. Deadlines still apply.",
        "Acts on one transaction or on all that match a filter. A filter requires confirmation or --yes."}, mixinStandardHelpOptions = true)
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
            return "The transaction is finished, so the command would be rejected.";
        }
        return "No participant would be called until an operator resumes the transaction. Reservations would"
                + " remain, calls in progress could still take effect, and the deadline would still apply.";
    }
}
