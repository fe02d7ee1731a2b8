package io.holdfast.examples.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConcurrencyLimitTest {
    private final ConcurrencyLimit limit = new ConcurrencyLimit();

    @Test
    void nobodyEntersAFullRoom() {
        assertThat(enterAll()).isEqualTo(ConcurrencyLimit.FIRST);

        limit.leaveUnused();

        assertThat(enterAll()).isEqualTo(1);
    }

    @Test
    void answersInTimeLetItGrowUpToABound() {
        for (int i = 0; i < ConcurrencyLimit.MOST; i++) {
            assertThat(limit.tryEnter()).isTrue();
            limit.leave(ConcurrencyLimit.IN_TIME_NANOS);
        }

        assertThat(enterAll()).isEqualTo(ConcurrencyLimit.MOST);
    }

    @Test
    void lateAnswersShrinkItDownToABound() {
        int entered = enterAll();
        for (int i = 0; i < entered; i++) {
            limit.leave(ConcurrencyLimit.IN_TIME_NANOS + 1);
        }

        assertThat(enterAll()).isEqualTo(ConcurrencyLimit.LEAST);
    }

    private int enterAll() {
        int entered = 0;
        while (limit.tryEnter()) {
            entered++;
        }
        return entered;
    }
}
