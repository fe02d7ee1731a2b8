package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParseResult;

class LiteralValuesTest {

    @Test
    void atSignDoesNotReadAFile(@TempDir Path directory) throws IOException {
        assertLiteral("@" + Files.writeString(directory.resolve("ann"), "bob"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"@@ann", "\"ann\"", "'ann'", "5\" disk", "${user.home}", "${env:PATH}", "$${x}", "a\\\"b",
            "%n", " a, b ", "a=b"})
    void specialCharactersArePreserved(String value) {
        assertLiteral(value);
    }

    @Test
    void labelsAccumulateAndSplitAtTheFirstEqualsSign() {
        assertThat(option("--label", "a\"=b\"", "tx", "list", "--label=c=")).isEqualTo(Map.of("a\"", "b\"", "c", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"name", "=value", "--limit=1"})
    void malformedLabelIsAUsageError(String label) {
        assertThatThrownBy(() -> parse("tx", "list", "--label", label)).hasMessageContaining("expected NAME=VALUE");
    }

    private static void assertLiteral(String value) {
        assertThat(option("--business-key", value, "tx", "list")).isEqualTo(value);
        assertThat(option("--reason", value, "tx", "pause")).isEqualTo(value);
        assertThat(option("--label", "name=" + value, "tx", "list")).isEqualTo(Map.of("name", value));
        assertThat(option("--report", value, "demo")).isEqualTo(Path.of(value));
        assertThat(parse("tx", "show", value).matchedPositionalValue(0, "")).isEqualTo(value);
    }

    private static Object option(String name, String value, String... command) {
        return parse(Stream.concat(Stream.of(command), Stream.of(name, value)).toArray(String[]::new))
                .commandSpec().findOption(name).getValue();
    }

    private static ParseResult parse(String... arguments) {
        return Holdfast.commandLine(arguments).parseArgs(arguments).asCommandLineList().getLast().getParseResult();
    }
}
