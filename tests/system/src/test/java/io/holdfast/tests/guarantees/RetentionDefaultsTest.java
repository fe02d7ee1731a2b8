package io.holdfast.tests.guarantees;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.engine.Retention;
import io.holdfast.fence.FenceSettings;
import io.holdfast.redis.RedisFence;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A new transaction with a repeated gid must not find the fence rows of the first one. */
class RetentionDefaultsTest {

    @Test
    void theCoordinatorRemembersAGidForLongerThanTheFences() {
        Retention coordinator = Retention.DEFAULT;
        for (Duration fence : List.of(FenceSettings.defaults().keep(), RedisFence.KEEP)) {
            assertThat(
                    List.of(coordinator.confirmedMillis(), coordinator.cancelledMillis(), coordinator.settledMillis()))
                    .allMatch(millis -> millis > fence.plusDays(7).toMillis());
        }
        assertThat(coordinator.outlastsFences()).isTrue();
    }

    @Test
    void aShorterRetentionOfOneOutcomeIsRecognized() {
        assertThat(new Retention(0, 0, 0).outlastsFences()).isTrue();
        assertThat(new Retention(0, Duration.ofDays(7).toMillis(), 0).outlastsFences()).isFalse();
    }
}
