package io.holdfast.cli.seata;

import io.holdfast.cli.client.CommandGroup;
import picocli.CommandLine.Command;

/** {@code holdfast seata}. */
@Command(name = "seata", description = "Supports replacing a Seata server.", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", subcommands = {
        SeataCheckCommand.class, SeataSchemaCommand.class})
public final class SeataCommands extends CommandGroup {

    /** For picocli. */
    public SeataCommands() {
    }
}
