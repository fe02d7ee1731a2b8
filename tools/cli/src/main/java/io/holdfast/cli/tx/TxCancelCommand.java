package io.holdfast.cli.tx;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "cancel", description = {
        "Cancels an undecided transaction and calls the Cancel or compensation of its branches. This cannot be undone. Messages and prepared transactions cannot be cancelled.",
        "Requires --reason. Several transactions also require confirmation or --yes, and exactly the listed ones are cancelled."})
final class TxCancelCommand extends RoutineAction.Calling {

    @Option(names = "--force", description = "Cancels one transaction although this can leave data inconsistent, for example a refund or a"
            + " Saga with a step that has no compensation. See --dry-run first.")
    private boolean force;

    TxCancelCommand(Prompt prompt) {
        super(prompt);
    }

    @Override
    void check() {
        super.check();
        requireReason();
    }

    @Override
    boolean isForced() {
        return force;
    }

    @Override
    List<String> warnings(Matches matches) {
        return Stream.concat(super.warnings(matches).stream(), matches.warnings(action()).stream()).toList();
    }

    @Override
    Optional<String> limit() {
        return Optional.of("at most " + Batch.MAX_AT_ONCE + " can be cancelled at once; narrow the filter");
    }

    /** A transaction that was decided in the meantime may have been confirmed. */
    @Override
    List<Batch.Refusal> problems(Batch.Result result) {
        return result.refused();
    }
}
