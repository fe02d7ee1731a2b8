package io.holdfast.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

class RestoreCommandTest {

    @ParameterizedTest
    @CsvSource({"'', SINGLE_SERVER", "--cluster, GROUP", "--group, GROUP", "--cluster --group, GROUP",
            "--group=false, SINGLE_SERVER"})
    void clusterOptionAndItsAliasSelectThePurpose(String options, RestorePurpose expected) {
        assertThat(parse(options).purpose()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--cluster --group=false", "--cluster=false --group"})
    void conflictingValuesAreAUsageError(String options) {
        RestoreCommand command = parse(options);

        assertThatThrownBy(command::purpose).isInstanceOf(ParameterException.class)
                .hasMessageContainingAll("--cluster", "--group", "different values");
    }

    private static RestoreCommand parse(String options) {
        return CommandLine.populateCommand(new RestoreCommand(), ("--from backup " + options).strip().split(" ", -1));
    }
}
