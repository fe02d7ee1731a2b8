package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code holdfast tx cancel}. */
@Command(name = "cancel", description = {
        "Cancels an undecided transaction and calls the Cancel or compensation of its branches. This cannot be undone. Messages and prepared transactions cannot be cancelled.",
        "Requires --reason. Several transactions also require confirmation or --yes, and exactly the listed ones are cancelled."}, mixinStandardHelpOptions = true)
final class TxCancelCommand extends HarmlessOrder.Calling {

    @Option(names = "--force", description = "Cancels one transaction although this can leave data inconsistent, for example a refund or a"
            + " Saga with a step that has no compensation. See --dry-run first.")
    private boolean force;

    TxCancelCommand(Prompt prompt) {
        super(prompt);
    }

    @Override
    String action() {
        return "cancel";
    }

    @Override
    void check() {
        super.check();
        String why = reason();
        if (why == null || why.isBlank()) {
            throw usage("cancel requires --reason for the audit trail");
        }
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
    String tooMany(int count) {
        return count <= Batch.MAX_AT_ONCE
                ? ""
                : count + " match, but at most " + Batch.MAX_AT_ONCE + " can be cancelled at once; narrow the filter";
    }

    @Override
    int shown(int count) {
        return count <= Batch.MAX_AT_ONCE ? count : super.shown(count);
    }

    /** A transaction that was decided in the meantime may have been confirmed. */
    @Override
    List<JsonNode> problems(Batch.Done done) {
        return done.refused();
    }
}
