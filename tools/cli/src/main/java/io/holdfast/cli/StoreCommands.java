package io.holdfast.cli;

import io.holdfast.cli.client.CommandGroup;
import io.holdfast.cli.operator.BackupCommand;
import io.holdfast.node.backup.RestoreCommand;
import io.holdfast.node.data.StoreCreateCommand;
import io.holdfast.node.data.StoreVerifyCommand;
import picocli.CommandLine.Command;

@Command(name = "store", description = "Creates, verifies, backs up and restores a server's data.", subcommands = {
        StoreCreateCommand.class, StoreVerifyCommand.class, BackupCommand.class, RestoreCommand.class})
public final class StoreCommands extends CommandGroup {}
