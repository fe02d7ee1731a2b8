package io.holdfast.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.config.Unit;
import io.holdfast.server.ServerCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Keeps docs/reference/configuration.md equal to the settings. */
class ConfigurationPageTest {

    private static final String WRITE_ANEW = "mvn -pl :holdfast-server -am test -Dtest=ConfigurationPageTest"
            + " -Dholdfast.regenerate=true -Dsurefire.failIfNoSpecifiedTests=false";

    private static final String EXAMPLE = """
            data: /var/lib/holdfast/data
            listen: 10.0.0.1
            tokenFile: /etc/holdfast/token
            tls:
              certificate: /etc/holdfast/tls.crt
              key: /etc/holdfast/tls.key
            allow:
              - 10.0.1.0/24
              - payment.internal
            retention:
              confirmedMillis: 90d
            """;

    private static final String ABOUT = """
            # Configuration

            Generated from the settings (`Setting` in the server) by `ConfigurationPageTest`, which fails if the two differ. To write it
            anew: `%s`.

            `./holdfast server --config FILE` reads a YAML file. Every setting has a default, so the file may be missing. An option of the
            command line, or a variable of the environment, replaces the value of the file.

            ```yaml
            %s```

            ## How values are written

            - *Numbers* are whole: `20000`, `20_000`.
            - *Times* are in milliseconds, or have a unit: %s (`30s`).
            - *Sizes* are in bytes, or have a unit: %s (`32MiB`). MB is 1,000,000 bytes, MiB is 1,048,576.
            - *Yes and no* are `true` and `false`.
            - *Paths* are written out: `~` and variables are not replaced. A relative path starts at the working directory of the server.
            - *Lists* have one value on each line, or stand in brackets: `[10.0.1.0/24, payment.internal]`.
            - A key may also be written with dots: `limits.maxBranches: 500`.

            Anything unknown, given twice or out of its range is refused: the server names file, line, key and what is allowed, and ends with
            exit code 2.

            ## Settings

            | key | default | unit | allowed | option or variable | meaning |
            |---|---|---|---|---|---|
            """;

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    @Test
    void pageEqualsTheSettings() throws IOException {
        Path page = Path.of(System.getProperty("holdfast.root", "../.."), "docs/reference/configuration.md");
        String expected = page();
        if (Boolean.getBoolean("holdfast.regenerate")) {
            Files.writeString(page, expected);
        }
        assertThat(page).as("docs/reference/configuration.md, which this writes anew: " + WRITE_ANEW).content()
                .isEqualTo(expected);
    }

    @Test
    void everyOptionOfTheServerIsThatOfASetting() {
        CommandSpec server = new CommandLine(new ServerCommand((config, participants) -> {
            throw new AssertionError("it is only asked for its options");
        }, ConfigurationPageTest.class)).getCommandSpec();
        List<String> named = Arrays.stream(Setting.values()).map(Setting::instead).filter(name -> name.startsWith("--"))
                .toList();
        assertThat(new TreeSet<>(named)).hasSameSizeAs(named);
        TreeSet<String> options = new TreeSet<>(server.optionsMap().keySet());
        options.removeIf(name -> !name.startsWith("--"));
        options.removeAll(List.of("--config", "--help", "--version"));
        assertThat(options).containsExactlyInAnyOrderElementsOf(named);
    }

    @Test
    void theExampleIsUnderstood() throws IOException {
        String local = EXAMPLE.replace("10.0.0.1", "127.0.0.1").replace("tokenFile: /etc/holdfast/token",
                "token: correct-horse-battery").replaceAll("(?s)tls:.*key\\n", "");
        assertThat(ConfigLoader.load(Files.writeString(directory.resolve("holdfast.yaml"), local), Map.of()).allow())
                .containsExactly("10.0.1.0/24", "payment.internal");
    }

    private static String page() {
        StringBuilder page = new StringBuilder(
                ABOUT.formatted(WRITE_ANEW, EXAMPLE, units(Unit.MILLIS), units(Unit.BYTES)));
        for (Setting setting : Setting.values()) {
            page.append("| `").append(setting.key()).append("` | ").append(code(setting.form().usual())).append(" | ")
                    .append(setting.form() instanceof Form.Whole whole ? whole.unit().plain() : "").append(" | ")
                    .append(allowed(setting.form())).append(" | ").append(code(setting.instead())).append(" | ")
                    .append(setting.meaning()).append(" |\n");
        }
        page.append("\nKeys of earlier releases go on working: ")
                .append(Setting.EARLIER_KEYS.entrySet().stream()
                        .map(renamed -> code(renamed.getKey()) + " is " + code(renamed.getValue()))
                        .collect(Collectors.joining(", ")))
                .append(".\n");
        return page.toString();
    }

    private static String units(Unit unit) {
        return String.join(", ", unit.suffixes());
    }

    private static String code(String text) {
        return text.isEmpty() ? "" : "`" + text + "`";
    }

    private static String allowed(Form form) {
        return switch (form) {
            case Form.Text text -> "text";
            case Form.Place place -> "a path";
            case Form.Texts texts -> "a list";
            case Form.Flag flag -> "`true`, `false`";
            case Form.Whole whole when whole.most() == Long.MAX_VALUE -> "at least " + whole.unit().show(whole.least());
            case Form.Whole whole -> whole.unit().show(whole.least()) + " to " + whole.unit().show(whole.most());
        };
    }
}
