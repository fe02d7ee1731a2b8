package io.holdfast.tests.generated;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The reported outcome matches the business data, for the same programs in every build. {@code holdfast.seed} sets the first seed and
 * {@code holdfast.programs} their number; {@code holdfast.logLevel=warn} shows the log of the services.
 */
@Tag("extended")
class GeneratedApplicationsIT {

    static final int PROGRAMS = 300;

    @ParameterizedTest
    @EnumSource(Dbms.class)
    void theReportedOutcomeMatchesTheBusinessData(Dbms dbms, @TempDir Path directory) throws Exception {
        String report = Search.run(dbms, directory, 1, PROGRAMS);

        assertThat(report).withFailMessage(() -> report).isEmpty();
    }
}
