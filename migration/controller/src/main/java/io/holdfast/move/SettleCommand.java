package io.holdfast.move;

import io.holdfast.move.data.OpenRow;
import io.holdfast.router.engine.Engine;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.journal.JournalId;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Closes a request that needs a person. */
@Command(name = "settle", description = "Marks a mismatch between the journal and an engine as resolved after manual review.", mixinStandardHelpOptions = true)
final class SettleCommand implements Callable<Integer> {

    record Settled(String gid, boolean settled) {}

    @Mixin
    private final MoveOptions options = new MoveOptions();

    @Parameters(paramLabel = "REQUEST", description = "The gid reported by status.")
    private String gid = "";

    @Option(names = "--reason", paramLabel = "TEXT", required = true, description = "Result of the review, included in the final report.")
    private String reason = "";

    @Override
    public Integer call() {
        options.requireText(reason);
        try (Context context = options.open()) {
            String id = JournalId.ofGid(gid);
            OpenRow row = context.evidence().find(id);
            if (row == null || !row.gid().equals(gid)) {
                throw new MoveException("the journal has no request " + MoveOptions.clean(gid));
            }
            if (row.problem() == null && !row.isTaken()) {
                throw new MoveException(gid + " does not need manual review; its journal state is " + row.state());
            }
            context.records().settle(id, MoveOptions.user() + ": " + reason, isCommitted(context, row));
            options.print(List.of(gid + " is settled. Business data was not changed."), new Settled(gid, true));
            return ExitCode.OK;
        }
    }

    /** What a client that was told nothing hears when it repeats its request: a wrong no would make it order again. */
    private static boolean isCommitted(Context context, OpenRow row) {
        if ("yes".equals(row.told()) || "no".equals(row.told())) {
            return "yes".equals(row.told());
        }
        Engine engine = context.engines().stream().filter(one -> one.settings().name().equals(row.upstream()))
                .findFirst()
                .orElseThrow(() -> new MoveException(
                        "cannot settle " + row.gid() + ": the settings do not define its upstream " + row.upstream()))
                .engine();
        try {
            return engine.find(row.gid()).status().isCommit();
        } catch (EngineException e) {
            throw new MoveException("cannot settle " + row.gid() + ": the journal has no outcome for it, and "
                    + row.upstream() + " cannot be queried: " + e.getMessage());
        }
    }
}
