package io.holdfast.move;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Gathers the commands of a move. */
@Command(name = "migrate", description = "Gradually migrates live traffic from another transaction engine to Holdfast.", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", subcommands = {
        PlanCommand.class, StatusCommand.class, AdvanceCommand.class, RollbackCommand.class, RulesCommand.class,
        SettleCommand.class, GuardCommand.class, TakeoverCommand.class, FinishCommand.class, SwitchCommand.class})
public final class MoveCommand implements Runnable {

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before it runs anything
    private CommandSpec spec;

    /** For the command line. */
    public MoveCommand() {
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing command");
    }

    /** The exit code of a check that has found something. */
    static final int FOUND = CommandLine.ExitCode.SOFTWARE;
}
