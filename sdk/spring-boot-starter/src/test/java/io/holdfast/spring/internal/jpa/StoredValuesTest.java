package io.holdfast.spring.internal.jpa;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.sql.Timestamp;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoredValuesTest {
    @Test
    void aColumnCanReorderKeysAndRound() {
        assertThat(StoredValues.isNormalized("{\"b\":1,\"a\":2.5}", "{\"a\": 2.5, \"b\": 1}")).isTrue();
        assertThat(StoredValues.isNormalized(List.of(new BigDecimal("1.555")), List.of(new BigDecimal("1.56"))))
                .isTrue();
        assertThat(StoredValues.isNormalized("{\"bb\": 1, \"a\": 2}", "{\"a\": 2, \"bb\": 1}")).isTrue();
        assertThat(StoredValues.isNormalized(1.256f, 1.26f)).isTrue();
        assertThat(StoredValues.isNormalized(1.004, 1.0)).isTrue();
    }

    @Test
    void aSimilarValueOfAnotherWriterIsNoNormalization() {
        assertThat(StoredValues.isNormalized("[{\"n\":1},{\"n\":2}]", "[{\"n\": 2}, {\"n\": 1}]")).isFalse();
        assertThat(StoredValues.isNormalized(0.004, 0.0)).isFalse();
        assertThat(StoredValues.isNormalized(Timestamp.valueOf("2026-03-01 12:30:00"),
                Timestamp.valueOf("2026-03-01 00:00:00"))).isFalse();
    }
}
