package io.holdfast.cli.tx;

import io.holdfast.cli.client.CommandGroup;
import io.holdfast.cli.reconcile.CompleteXaCommand;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(name = "tx", description = "Inspects and manages transactions on a running server.")
public final class TxCommands extends CommandGroup {

    private TxCommands() {
    }

    /** The command with its subcommands; asks on the terminal if there is one. */
    public static CommandLine create() {
        return create(Prompt.ofTerminal());
    }

    static CommandLine create(Prompt prompt) {
        CommandLine tx = new CommandLine(new TxCommands());
        for (Object command : List.of(new TxOverviewCommand(), new TxListCommand(), new TxShowCommand(),
                new TxAttemptsCommand(), new TxStepsCommand(), new TxPayloadCommand(), new RoutineAction.Retry(prompt),
                new RoutineAction.Pause(prompt), new RoutineAction.Resume(prompt), new TxCancelCommand(prompt),
                new TxSignalCommand(), new TxConfirmCommand(), new TxSettleCommand(prompt), new CompleteXaCommand())) {
            tx.addSubcommand(command);
        }
        return tx;
    }
}
