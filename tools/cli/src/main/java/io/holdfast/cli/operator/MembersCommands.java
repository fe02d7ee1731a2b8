package io.holdfast.cli.operator;

import io.holdfast.cli.client.CommandGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code holdfast members}. */
@Command(name = "members", description = "Lists and changes the members of a cluster.", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", subcommands = {
        MembersListCommand.class, MembersAddCommand.class, MembersRemoveCommand.class, MembersLeadCommand.class})
public final class MembersCommands extends CommandGroup {

    static final String CLUSTER = "/api/v1/cluster";
    static final String MEMBERS = CLUSTER + "/members";

    /** For {@link CommandLine}. */
    public MembersCommands() {
    }
}
