package io.holdfast.move;

import io.holdfast.migration.MigrationException;
import io.holdfast.migration.MigrationOptions;
import io.holdfast.migration.settings.Step;
import io.holdfast.migration.settings.UpstreamSettings;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Routes traffic back, provided that the receiving engine is available. */
@Command(name = "rollback", description = "Immediately routes all new requests to the old engine, or returns to an earlier step.", mixinStandardHelpOptions = true)
final class RollbackCommand implements Callable<Integer> {

    record RolledBack(boolean changed, long revision) {}

    @Mixin
    private final MigrationOptions options = new MigrationOptions();

    @Parameters(paramLabel = "STEP", arity = "0..1", description = "Earlier step to return to (default: full rollback). With a step, canaries stay on Holdfast.")
    private @Nullable String step;

    @Option(names = "--reason", paramLabel = "TEXT", description = "Reason to record in the rule history.")
    private String reason = "manual rollback";

    @Option(names = "--force", description = "Rolls back without checking that the old engine is available.")
    private boolean isForced;

    @Override
    public Integer call() {
        Step to = options.step(step);
        try (Context context = options.openWithoutTables(Context::new)) {
            if (to == null) {
                requireAvailable(context, context.settings().old());
            }
            long revision = to == null ? Changes.back(context, MigrationOptions.user(), reason) : back(context, to);
            String where = step == null
                    ? "All new requests are routed to " + context.settings().old().name()
                    : "Rolled back to " + step;
            String canaries = to == null
                    ? ""
                    : "Merchant and domain rules still apply, so canaries stay on "
                            + context.settings().fresh().name() + "; omit the step to roll them back too. ";
            options.print(List.of(where + " (revision " + revision
                    + "). Running transactions finish on their engine. " + canaries + "Automatic advancing is "
                    + "paused until you run: holdfast migrate advance"),
                    new RolledBack(true, revision));
            options.warn(context.etcd().reconcile());
            return ExitCode.OK;
        }
    }

    private long back(Context context, Step to) {
        History.Present now = context.history().read();
        Step from = now.step();
        if (from == null || to.isAfter(from)) {
            throw new MigrationException("cannot roll back to " + to + ": "
                    + (from == null ? "all traffic is on the old engine" : "the current step is " + from)
                    + ". To move forward: holdfast migrate advance " + to);
        }
        requireAvailable(context, Changes.remainder(context.settings(), now.rules()));
        return Changes.go(context, now.newest().revision(), context.settings(), to, false, MigrationOptions.user(),
                reason);
    }

    private void requireAvailable(Context context, UpstreamSettings receiver) {
        Optional<String> outage = isForced ? Optional.empty() : Outages.of(context.access(receiver));
        if (outage.isPresent()) {
            throw new MigrationException("cannot roll back because " + outage.get()
                    + ". Nothing was changed. To roll back anyway, add --force");
        }
    }
}
