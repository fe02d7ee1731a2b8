package io.holdfast.move;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.files.TextFile;
import io.holdfast.migration.GidRules;
import io.holdfast.migration.MigrationException;
import io.holdfast.migration.MigrationOptions;
import io.holdfast.migration.settings.Step;
import io.holdfast.router.internal.journal.Change;
import io.holdfast.router.internal.journal.RulesRow;
import io.holdfast.router.rules.Rules;
import io.holdfast.router.rules.RulesException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows or enters a document of rules. */
@Command(name = "rules", description = "Prints the routing rules, or replaces them with those in a file.", mixinStandardHelpOptions = true)
final class RulesCommand implements Callable<Integer> {

    record Current(long revision, String document) {}

    record Applied(long revision, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {}

    @Mixin
    private final MigrationOptions options = new MigrationOptions();

    @Parameters(paramLabel = "FILE", arity = "0..1", description = "JSON file with the new rules.")
    private @Nullable Path file;

    @Option(names = "--reason", paramLabel = "TEXT", defaultValue = "rules", description = "Reason to record in the rule history.")
    private String reason = "rules";

    @Option(names = "--force", description = "Applies the rules without checking that the engines that gain traffic are available.")
    private boolean isForced;

    @Override
    public Integer call() throws IOException {
        try (Context context = options.open(Context::new)) {
            RulesRow row = context.rules().latest();
            if (file == null) {
                options.print(List.of(row.document().isEmpty() ? "{}" : row.document()),
                        new Current(row.revision(), row.document()));
                return ExitCode.OK;
            }
            String document = read(file);
            Rules rules = Rules.parse(document);
            requireKnownUpstreams(rules, context.settings().upstreams(), file);
            Optional<String> outage = isForced
                    ? Optional.empty()
                    : context.availability().obstacle(row.document(), document);
            if (outage.isPresent()) {
                throw new MigrationException("cannot apply " + file + " because " + outage.get()
                        + ". Nothing was changed. To apply it anyway, add --force");
            }
            // A rollback must not wait for an engine.
            List<String> warnings = !isForced
                    && context.settings().targets().stream().anyMatch(target -> Step.sendsTo(rules, target.name()))
                            ? prepare(context)
                            : List.of();
            options.printText(warnings);
            long revision = Changes.enter(context, row.revision(),
                    Change.override(document, MigrationOptions.user(), reason));
            String fresh = context.settings().fresh().name();
            options.print(List.of("revision " + revision + " is active"
                    + (Step.sendsTo(rules, fresh) ? "" : "; it routes no traffic to " + fresh)),
                    new Applied(revision, warnings));
            options.warn(context.etcd().reconcile());
            return ExitCode.OK;
        }
    }

    /** During an outage, failures are only warnings: traffic must be able to leave the failed engine, and the proxy retries the copy. */
    private List<String> prepare(Context context) {
        List<String> problems = GidRules.copy(context);
        if (!problems.isEmpty() && context.engines().stream().allMatch(engine -> Outages.of(engine).isEmpty())) {
            throw new MigrationException("cannot apply " + file + ": " + String.join("; ", problems)
                    + ". The rules were not changed. To apply them anyway, add --force");
        }
        return problems;
    }

    private static void requireKnownUpstreams(Rules rules, List<String> known, Path file) {
        for (String upstream : rules.upstreams()) {
            if (!known.contains(upstream)) {
                throw new MigrationException(file + " refers to the unknown upstream " + upstream + "; allowed: "
                        + String.join(", ", known));
            }
        }
    }

    /** Rules for many merchants are larger than other files that people write. */
    private static String read(Path file) throws IOException {
        try {
            return Rules.validate(Files.isRegularFile(file) && Files.size(file) > TextFile.MAX_BYTES
                    ? Files.readString(file)
                    : TextFile.read(file));
        } catch (RulesException e) {
            throw new MigrationException(file + " " + e.getMessage());
        } catch (IOException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
        }
    }
}
