package io.holdfast.cli;

import io.holdfast.cli.client.BaseCommand;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

@Command(name = "completion", description = {"Prints a completion script for bash and zsh.",
        "To enable completion, run: source <(holdfast completion)"})
final class CompletionCommand extends BaseCommand {

    @Override
    public Integer call() {
        out().println(AutoComplete.bash("holdfast", Holdfast.commandLine()));
        return ExitCode.OK;
    }
}
