package io.holdfast.cli.operator;

import picocli.CommandLine.Command;

/** {@code holdfast tx pause}. */
@Command(name = "pause", description = {
        "Suspends the coordinator's calls until an operator resumes them. Deadlines still apply, and clients keep running.",
        "Acts on one transaction or on all that match a filter. A filter requires confirmation or --yes."}, mixinStandardHelpOptions = true)
final class TxPauseCommand extends HarmlessOrder {

    TxPauseCommand(Prompt prompt) {
        super(prompt);
    }

    @Override
    String action() {
        return "pause";
    }
}
