package io.holdfast.migration;

import io.holdfast.config.ConfigException;
import io.holdfast.migration.json.JsonCodec;
import io.holdfast.migration.settings.MoveFile;
import io.holdfast.migration.settings.Settings;
import io.holdfast.migration.settings.Step;
import io.holdfast.migration.settings.TimeText;
import io.holdfast.router.journal.JournalException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options and the output of every command that reads {@code move.yaml}. */
public final class MigrationOptions {

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    @Option(names = {"-f",
            "--file"}, paramLabel = "FILE", description = "Migration settings file (default: move.yaml).")
    private Path file = Path.of("move.yaml");

    @Option(names = "--json", description = "Prints JSON.")
    private boolean isJson;

    /** The constructor of {@link Migration} or of a subclass. */
    public interface Opener<T extends Migration> {
        T open(Settings settings, Function<String, @Nullable String> environment);
    }

    /** For the command line. */
    public MigrationOptions() {
    }

    /**
     * Opens the journal.
     *
     * @throws MigrationException if it does not answer, or lacks its tables; the message says what to do
     */
    public <T extends Migration> T open(Opener<T> opener) {
        T migration = openWithoutTables(opener);
        try {
            if (!new Tables(migration.database()).missing().isEmpty()) {
                throw new MigrationException("tables are missing in " + migration.settings().shownJournal()
                        + ". To print their definitions: holdfast migrate plan");
            }
            return migration;
        } catch (RuntimeException e) {
            migration.close();
            throw e;
        }
    }

    /** As {@link #open}, whatever tables there are. */
    public <T extends Migration> T openWithoutTables(Opener<T> opener) {
        try {
            Settings settings = MoveFile.read(file);
            try {
                return opener.open(settings, System::getenv);
            } catch (JournalException e) {
                throw new MigrationException(
                        "the journal " + settings.shownJournal() + " cannot be used: " + reason(e));
            }
        } catch (ConfigException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    /** The message of the driver, which the pool wraps. */
    private static String reason(Throwable error) {
        Throwable cause = error;
        while (cause.getCause() != null && cause.getCause() instanceof SQLException) {
            cause = cause.getCause();
        }
        return String.valueOf(cause.getMessage());
    }

    /** A step that was typed; null for none. */
    public @Nullable Step step(@Nullable String text) {
        try {
            return text == null ? null : Step.parse(text);
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    /** Refuses a reason without text: it explains a decision to the next operator. */
    public void requireText(@Nullable String reason) {
        if (reason != null && reason.isBlank()) {
            throw usage("--reason is empty; allowed: a non-blank explanation");
        }
    }

    /** A time that was typed for an option. */
    public long millis(String option, String text) {
        try {
            return TimeText.parse(text, Duration.ZERO).toMillis();
        } catch (IllegalArgumentException e) {
            throw usage(option + ": " + e.getMessage());
        }
    }

    public ParameterException usage(String problem) {
        return new ParameterException(spec().commandLine(), problem);
    }

    public boolean isJson() {
        return isJson;
    }

    private CommandSpec spec() {
        return Objects.requireNonNull(spec, "picocli sets it before it calls");
    }

    /** Prints lines for people, or the value as JSON. Texts of others lose what could change a terminal. */
    public void print(List<String> lines, Object json) {
        PrintWriter out = spec().commandLine().getOut();
        if (isJson) {
            out.println(JsonCodec.write(json));
        } else {
            lines.stream().flatMap(String::lines).forEach(line -> out.println(clean(line)));
        }
        out.flush();
    }

    /** Prints intermediate results, unless the output is JSON. */
    public void printText(List<String> lines) {
        if (!isJson) {
            print(lines, lines);
        }
    }

    /** Prints a warning to standard error, so that it can follow a JSON result. */
    public void warn(Optional<String> warning) {
        PrintWriter err = spec().commandLine().getErr();
        warning.ifPresent(text -> err.println(clean("warning: " + text)));
        err.flush();
    }

    public static String clean(String text) {
        return text.codePoints().filter(c -> !Character.isISOControl(c) && Character.getType(c) != Character.FORMAT)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append).toString();
    }

    /** Who types. */
    public static String user() {
        return System.getProperty("user.name", "unknown");
    }
}
