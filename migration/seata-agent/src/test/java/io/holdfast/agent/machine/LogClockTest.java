package io.holdfast.agent.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Date;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogClockTest {

    @ParameterizedTest
    @CsvSource({"7000, 7999", "7001, 7001", "7999, 7999"})
    void wholeSecondMayHaveBeenTruncated(long storedMillis, long latestMillis) {
        assertThat(LogClock.latestMeaningOf(new Date(storedMillis))).hasTime(latestMillis);
    }
}
