package io.holdfast.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfiguredDurationsTest {

    @ParameterizedTest
    @CsvFileSource(files = "../../api/java/src/test/durations/valid.csv")
    void validDurationIsAccepted(String text, long millis) {
        assertThat(YamlText.millis(text)).isEqualTo(millis);
    }

    @ParameterizedTest
    @CsvFileSource(files = "../../api/java/src/test/durations/invalid.csv")
    void invalidDurationIsRejected(String text) {
        assertThatThrownBy(() -> YamlText.millis(text)).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"29", "2_9", "0x1d", "0b11101"})
    void plainNumberMeansMilliseconds(String text) {
        assertThat(YamlText.millis(text)).isEqualTo(29);
    }
}
