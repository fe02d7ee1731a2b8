package io.holdfast.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.config.Unit;
import io.holdfast.node.ServerCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Keeps docs/reference/configuration.md equal to the settings. */
class ConfigurationPageTest {

    private static final String WRITE_ANEW = "mvn -pl :holdfast-node -am test -Dtest=ConfigurationPageTest"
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

            <!-- Generated from Setting. To update: %s -->

            `./holdfast server --config FILE` reads its settings from a YAML file. Every setting has a default, so the file is optional.
            Command-line options and environment variables take precedence over the file.

            ```yaml
            %s```

            ## Value formats

            - *Numbers* are integers: `20000`, `20_000` or `2e+04`.
            - *Durations* are in milliseconds unless they have a unit, as in `30s`. The units are %s.
              ISO 8601 durations such as `PT30S` also work.
            - *Sizes* are in bytes unless they have a unit, as in `32MiB`. The units are %s.
              1 MB is 1,000,000 bytes and 1 MiB is 1,048,576 bytes.
            - *Booleans* are `true` or `false`.
            - *Paths* are literal: `~` and variables are not expanded. Relative paths are resolved against the server's working directory.
            - *Lists* use either YAML style: one item per line, or `[10.0.1.0/24, payment.internal]`.
            - *Nested keys* can also be written with dots: `limits.maxBranches: 500`.
            - *Anchors, aliases and merge keys* (`<<`) are resolved. Top-level keys that begin with `x-` are ignored, so they can hold anchors.

            If a key is unknown or duplicated, or a value is out of range, the server exits with code 2. The error message names the file,
            the line, the key and the allowed values.

            ## Settings

            | Key | Default | Unit | Allowed values | Option or variable | Description |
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
