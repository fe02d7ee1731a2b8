package io.holdfast.move;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.migration.MigrationException;
import io.holdfast.migration.MigrationOptions;
import io.holdfast.migration.settings.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Goes to the next step. */
@Command(name = "advance", description = "Advances to the next step if all gates pass.", mixinStandardHelpOptions = true)
final class AdvanceCommand implements Callable<Integer> {

    record Blocked(boolean changed, List<String> obstacles) {}

    record Advanced(boolean changed, String step, long revision, long switchMillis,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {}

    @Mixin
    private final MigrationOptions options = new MigrationOptions();

    @Parameters(paramLabel = "STEP", arity = "0..1", description = "Target step, for example 5%%. Specify the current step to apply changed settings without shifting traffic.")
    private @Nullable String step;

    @Option(names = "--reason", paramLabel = "TEXT", description = "Advances even if a gate fails. The reason is recorded in the rule history.")
    private @Nullable String reason;

    @Override
    public Integer call() {
        Step named = options.step(step);
        options.requireText(reason);
        try (Context context = options.open(Context::new)) {
            // The step builds on the latest write to etcd, even if no other process has imported it.
            context.etcd().reconcile();
            Situation now = Situation.of(context);
            Step to = named == null ? context.settings().after(now.step()) : named;
            if (to == null) {
                throw new MigrationException(
                        "there is no step after " + now.step() + " in the configured steps. Next: holdfast migrate "
                                + (now.step() != null && now.step().kind() == Step.Kind.DRAIN
                                        ? "finish --key FILE"
                                        : "advance drain"));
            }
            List<String> obstacles = new ArrayList<>(now.obstacles(to));
            List<String> lines = new ArrayList<>();
            List<String> uncopied = obstacles.isEmpty() || reason != null
                    ? Preparation.run(context, lines::add)
                    : List.of();
            if (to.weight() > 0 && !to.equals(now.step())) {
                obstacles.addAll(uncopied);
            }
            if (!obstacles.isEmpty() && reason == null) {
                String unchanged = lines.isEmpty() ? "Nothing was changed." : "The rules were not changed.";
                lines.addAll(obstacles);
                if (now.step() != null && !context.settings().judgesAs(now.settings())) {
                    lines.add("The settings file has changed since the last advance. To apply it: holdfast migrate"
                            + " advance " + now.step());
                }
                lines.add(unchanged + " To override the gates: holdfast migrate advance " + to
                        + " --reason TEXT");
                options.print(lines, new Blocked(false, obstacles));
                return MoveCommand.FOUND;
            }
            long revision = Changes.go(context, now.row().revision(), context.settings(), to, true,
                    MigrationOptions.user(),
                    reason == null ? "advance" : reason);
            List<String> warnings = Stream.concat(uncopied.stream(), context.etcd().reconcile().stream()).toList();
            long switched = Changes.awaitSwitch(context, revision);
            lines.add(context.settings().service() + " is at " + to + " (revision " + revision + "). "
                    + (switched < 0
                            ? "No request has used the new rules yet."
                            : "The previous rules were last used " + switched + " ms after the change."));
            warnings.forEach(problem -> lines.add("warning: " + problem));
            options.print(lines, new Advanced(true, to.toString(), revision, switched, warnings));
            return ExitCode.OK;
        }
    }
}
