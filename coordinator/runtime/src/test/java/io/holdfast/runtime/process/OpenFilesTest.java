package io.holdfast.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OpenFilesTest {

    @ParameterizedTest
    @ValueSource(longs = {OpenFiles.LEAST, 1_024, 4_096, 20_000, OpenFiles.ENOUGH, 1L << 40})
    void connectionsAndCallsLeaveRoomForLogAndStore(long allowed) {
        OpenFiles files = OpenFiles.share(allowed);

        assertThat(files.connections()).isPositive();
        assertThat(files.calls()).isPositive();
        // A call may leave an idle connection behind.
        assertThat(files.connections() + 2L * files.calls())
                .isLessThanOrEqualTo(allowed - 256 - Math.min(1_000, allowed / 8));
        assertThat(files.areFew()).isEqualTo(allowed <= 4_096);
    }
}
