package io.holdfast.cli.tx;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import picocli.CommandLine.TypeConversionException;

class MomentConverterTest {

    @ParameterizedTest
    @CsvFileSource(files = "../../api/java/src/test/durations/valid.csv")
    void ageIsSubtractedFromNow(String text, long millis) {
        Instant before = Instant.now();
        Instant moment = new MomentConverter().convert(text);
        assertThat(moment.plusMillis(millis)).isBetween(before, Instant.now());
    }

    @ParameterizedTest
    @CsvFileSource(files = "../../api/java/src/test/durations/invalid.csv")
    void invalidAgeIsRejected(String text) {
        assertThatThrownBy(() -> new MomentConverter().convert(text)).isInstanceOf(TypeConversionException.class)
                .hasMessageContaining(text);
    }

    @Test
    void timestampIsAccepted() {
        assertThat(new MomentConverter().convert("2026-11-22T11:00:00+01:00")).isEqualTo("2026-11-22T10:00:00Z");
    }
}
