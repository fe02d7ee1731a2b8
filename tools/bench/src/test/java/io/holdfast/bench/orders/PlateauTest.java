package io.holdfast.bench.orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlateauTest {
    private final Plateau plateau = new Plateau();

    @Test
    void steadyRateCountsOnlyOnceTheCompilersAreIdle() {
        IntStream.range(0, 10).forEach(round -> plateau.add(200, 0.3));
        plateau.add(200, 0.01);
        assertThat(plateau.isReached()).isFalse();
        plateau.add(200, 0.01);
        assertThat(plateau.isReached()).isTrue();
    }

    @Test
    void risingRateIsNoPlateau() {
        IntStream.range(1, 10).forEach(round -> plateau.add(100.0 * round, 0));
        assertThat(plateau.isReached()).isFalse();
    }
}
