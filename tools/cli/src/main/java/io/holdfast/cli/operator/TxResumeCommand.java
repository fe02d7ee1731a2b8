package io.holdfast.cli.operator;

import picocli.CommandLine.Command;

/** {@code holdfast tx resume}. */
@Command(name = "resume", description = {"Resumes calls to participants for paused transactions.",
        "Acts on one transaction or on all that match a filter. A filter requires confirmation or --yes."}, mixinStandardHelpOptions = true)
final class TxResumeCommand extends HarmlessOrder.Calling {

    TxResumeCommand(Prompt prompt) {
        super(prompt);
    }

    @Override
    String action() {
        return "resume";
    }
}
