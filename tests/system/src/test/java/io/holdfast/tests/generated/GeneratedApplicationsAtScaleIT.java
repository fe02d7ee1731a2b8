package io.holdfast.tests.generated;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** As {@link GeneratedApplicationsIT} and with its properties, for many programs that differ from run to run. */
@Tag("nightly")
class GeneratedApplicationsAtScaleIT {

    private static final int PROGRAMS = 20_000;

    @ParameterizedTest
    @EnumSource(Dbms.class)
    void theReportedOutcomeMatchesTheBusinessData(Dbms dbms, @TempDir Path directory) throws Exception {
        String report = Search.run(dbms, directory, System.currentTimeMillis(), PROGRAMS);

        assertThat(report).withFailMessage(() -> report).isEmpty();
    }
}
