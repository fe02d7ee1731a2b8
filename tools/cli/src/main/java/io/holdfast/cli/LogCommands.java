package io.holdfast.cli;

import io.holdfast.cli.client.CommandGroup;
import io.holdfast.node.data.LogDumpCommand;
import picocli.CommandLine.Command;

@Command(name = "log", description = "Inspects a server's transaction log.", subcommands = LogDumpCommand.class)
public final class LogCommands extends CommandGroup {}
