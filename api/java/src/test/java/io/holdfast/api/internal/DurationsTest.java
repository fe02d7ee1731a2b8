package io.holdfast.api.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {

    @ParameterizedTest
    @CsvFileSource(files = "src/test/durations/valid.csv")
    void validDurationIsParsed(String text, long millis) {
        assertThat(Durations.parse("wait", text)).hasMillis(millis);
        assertThat(Durations.parseMillis(text)).isEqualTo(millis);
    }

    @ParameterizedTest
    @CsvFileSource(files = "src/test/durations/invalid.csv")
    void errorNamesTheSettingTheValueAndTheProblem(String text, String problem) {
        assertThatIllegalArgumentException().isThrownBy(() -> Durations.parse("wait", text))
                .withMessageStartingWith("wait \"" + text + "\" " + problem);
    }

    @Test
    void unitIsRequired() {
        assertThatIllegalArgumentException().isThrownBy(() -> Durations.parse("wait", "30"))
                .withMessage("wait \"30\" has no unit. Use an integer and a unit, such as 500ms, 3s, 5min, 1h or 1d");
    }

    @Test
    void rangeIsInclusive() {
        assertThat(Durations.parse("keep", "999999999d")).hasDays(999_999_999);
        assertThat(Durations.parse("age", "0s", Duration.ZERO, Durations.MAX)).isZero();
        for (String text : new String[]{"0s", "-1s", "3600001ms"}) {
            assertThatIllegalArgumentException().isThrownBy(() -> Durations.parse("wait", text, Duration.ofHours(1)))
                    .withMessageEndingWith("is out of range; allowed: 1ms to 1h");
        }
    }

    @Test
    void overflowDoesNotWrapAround() {
        assertThatThrownBy(() -> Durations.parseMillis("18446744073709552s")).isInstanceOf(ArithmeticException.class);
    }

    @ParameterizedTest
    @CsvSource({"-1,0 ms", "999,999 ms", "59999,59 s", "60999,1 min", "125000,2 min 5 s", "3661000,1 h 1 min",
            "90000000,1 d 1 h"})
    void descriptionHasAtMostTwoUnits(long millis, String text) {
        assertThat(Durations.describe(millis)).isEqualTo(text);
    }
}
