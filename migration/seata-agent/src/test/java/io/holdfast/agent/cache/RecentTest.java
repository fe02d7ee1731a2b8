package io.holdfast.agent.cache;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentTest {

    @Test
    void keepsTheFirstValuesOfItsNewestKeys() {
        Recent<Integer> recent = new Recent<>();
        for (int i = 0; i <= Recent.CAPACITY; i++) {
            recent.add("key" + i, i);
        }

        assertThat(recent.add("key1", -1)).isFalse();
        assertThat(recent.get("key1")).isEqualTo(1);
        assertThat(recent.get("key0")).isNull();
    }
}
