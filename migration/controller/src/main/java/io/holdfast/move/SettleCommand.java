package io.holdfast.move;

import io.holdfast.migration.MigrationException;
import io.holdfast.migration.MigrationOptions;
import io.holdfast.move.data.OpenRow;
import io.holdfast.move.takeover.TakeoverJournal;
import io.holdfast.router.engine.Engine;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.engine.Status;
import io.holdfast.router.internal.journal.JournalId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Closes requests after manual review. Validates all of them before it changes any. */
@Command(name = "settle", description = "Marks a mismatch between the journal and an engine as resolved after manual review.", mixinStandardHelpOptions = true)
final class SettleCommand implements Callable<Integer> {

    record Settled(String gid, boolean settled) {}

    /** @param isImported whether an interrupted takeover has already stored the transaction on Holdfast */
    private record Resolution(OpenRow row, boolean isImported, boolean isCommitted) {}

    @Mixin
    private final MigrationOptions options = new MigrationOptions();

    @Parameters(paramLabel = "REQUEST", arity = "1..*", description = "One or more gids reported by status.")
    private List<String> gids = new ArrayList<>();

    @Option(names = "--reason", paramLabel = "TEXT", required = true, description = "Result of the review, included in the final report.")
    private String reason = "";

    @Override
    public Integer call() {
        options.requireText(reason);
        try (Context context = options.open(Context::new)) {
            List<Resolution> resolutions = gids.stream().distinct().map(gid -> resolve(context, gid)).toList();
            List<Settled> settled = new ArrayList<>();
            for (Resolution resolution : resolutions) {
                OpenRow row = resolution.row();
                if (resolution.isImported()) {
                    new TakeoverJournal(context.evidence(), context.records(), row.upstream(),
                            context.settings().fresh().name()).complete(row.gid());
                }
                context.records().settle(row.id(), MigrationOptions.user() + ": " + reason, resolution.isCommitted());
                options.printText(List.of(row.gid() + " is settled. Business data was not changed."));
                settled.add(new Settled(row.gid(), true));
            }
            options.print(List.of(), gids.size() == 1 ? settled.getFirst() : settled);
            return ExitCode.OK;
        }
    }

    /** Determines the outcome that a retry receives. A false rejection would make the client order again. */
    private static Resolution resolve(Context context, String gid) {
        OpenRow row = context.evidence().find(JournalId.ofGid(gid));
        if (row == null || !row.gid().equals(gid)) {
            throw new MigrationException("the journal has no request " + MigrationOptions.clean(gid));
        }
        if (row.problem() == null && !row.isTaken()) {
            throw new MigrationException(gid + " does not need manual review; its journal state is " + row.state());
        }
        String target = context.settings().fresh().name();
        boolean isImported = row.isTaken() && status(context, target, gid) != Status.UNKNOWN;
        if ("yes".equals(row.told()) || "no".equals(row.told())) {
            return new Resolution(row, isImported, "yes".equals(row.told()));
        }
        String owner = isImported ? target : row.upstream();
        Status status = status(context, owner, gid);
        if (status == Status.UNDECIDED) {
            throw new MigrationException("cannot settle " + gid + ": it is undecided on " + owner
                    + " and can still commit. Wait for the decision, or stop the transaction there");
        }
        return new Resolution(row, isImported, status.isCommit());
    }

    private static Status status(Context context, String upstream, String gid) {
        Engine engine = context.engines().stream().filter(one -> one.settings().name().equals(upstream))
                .findFirst()
                .orElseThrow(() -> new MigrationException(
                        "cannot settle " + gid + ": the settings do not define its upstream " + upstream))
                .engine();
        try {
            return engine.find(gid).status();
        } catch (EngineException e) {
            throw new MigrationException(
                    "cannot settle " + gid + ": " + upstream + " cannot be queried: " + e.getMessage());
        }
    }
}
