package io.holdfast.move;

import io.holdfast.move.settings.Step;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The way back. It asks no engine, and needs the journal's database only. */
@Command(name = "back", description = "Sends every request to the old side at once, or goes back to a step.", mixinStandardHelpOptions = true)
final class BackCommand implements Callable<Integer> {

    record RolledBack(boolean changed, long revision) {}

    @Mixin
    private final MoveOptions options = new MoveOptions();

    @Parameters(paramLabel = "STEP", arity = "0..1", description = "Goes back to this step only.")
    private @Nullable String step;

    @Option(names = "--reason", paramLabel = "TEXT", defaultValue = "back", description = "Kept with the rules.")
    private String reason = "back";

    @Override
    public Integer call() {
        Step to = options.step(step);
        try (Context context = options.openWithoutTables()) {
            long revision = to == null ? Changes.back(context, MoveOptions.user(), reason) : back(context, to);
            String where = step == null
                    ? "Every new request goes to " + context.settings().old().name()
                    : "Back at " + step;
            options.print(List.of(where + " (revision " + revision
                    + "). What has begun ends where it is. Nothing advances by itself until you type: holdfast move advance"),
                    new RolledBack(true, revision));
            return ExitCode.OK;
        }
    }

    private long back(Context context, Step to) {
        History.Present now = context.history().read();
        Step from = now.step();
        if (from == null || to.isAfter(from)) {
            throw new MoveException(to + " is no way back from "
                    + (from == null ? "the old side" : from) + ". To go there: holdfast move advance " + to);
        }
        return Changes.go(context, now.newest().revision(), context.settings(), to, false, MoveOptions.user(), reason);
    }
}
