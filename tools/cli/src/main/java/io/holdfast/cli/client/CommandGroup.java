package io.holdfast.cli.client;

import picocli.CommandLine.Command;

/** A command that only has subcommands. */
@Command(synopsisSubcommandLabel = "COMMAND")
public abstract class CommandGroup extends BaseCommand {

    @Override
    public Integer call() {
        throw usage("Missing command");
    }
}
