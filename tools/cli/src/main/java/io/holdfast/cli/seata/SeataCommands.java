package io.holdfast.cli.seata;

import io.holdfast.cli.client.CommandGroup;
import picocli.CommandLine.Command;

@Command(name = "seata", description = "Supports replacing a Seata server.", subcommands = {
        SeataCheckCommand.class, SeataSchemaCommand.class})
public final class SeataCommands extends CommandGroup {}
