package io.holdfast.router.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.router.rules.Rules;
import org.junit.jupiter.api.Test;

class TrafficShiftTest {

    private static Rules rules(int merchant, int all) {
        return Rules.parse("""
                {"rules": [{"merchant_id": "m", "upstream": "third", "weight": %s},
                           {"upstream": "new", "weight": %s}]}""".formatted(merchant, all));
    }

    @Test
    void onlyUpstreamsThatGainRequestsAreReceivers() {
        assertThat(TrafficShift.receivers(rules(50, 5), rules(50, 5), "old")).isEmpty();
        assertThat(TrafficShift.receivers(rules(50, 5), rules(50, 100), "old")).containsExactly("new");
        assertThat(TrafficShift.receivers(rules(50, 5), rules(60, 1), "old")).containsExactly("old", "third");
        assertThat(TrafficShift.receivers(rules(100, 0), Rules.NONE, "old")).containsExactly("old");
        assertThat(TrafficShift.receivers(Rules.NONE, rules(100, 0), "old")).containsExactly("third");
    }
}
