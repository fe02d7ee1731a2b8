package io.holdfast.core;

import static io.holdfast.core.Core.ATTENTION_AFTER_MILLIS;
import static io.holdfast.core.Scenario.GID;
import static io.holdfast.core.Scenario.assertUnchanged;
import static io.holdfast.core.Scenario.branch;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlannedWaitTest {

    private static final long HOUR_MILLIS = 3_600_000;
    private static final Command BOTH_WAIT = new Command.WaitPlanned(GID, List.of(0, 1), HOUR_MILLIS);

    private final Scenario s = new Scenario();

    private void begin(int version, long deadlineMillis) {
        s.apply(new Command.Activate(version));
        s.begin(GID, Mode.SAGA, deadlineMillis, CallPolicy.NATIVE, new SagaOrder(true, List.of()), branch("a"),
                branch("b"));
    }

    private boolean isFlaggedAfter(long millis) {
        s.pass(millis);
        return s.transaction().needsAttention();
    }

    @Test
    void waitClearsTheFlagUntilItIsOverdue() {
        begin(6, 0);
        assertThat(isFlaggedAfter(ATTENTION_AFTER_MILLIS)).isTrue();
        s.apply(BOTH_WAIT);
        assertThat(isFlaggedAfter(HOUR_MILLIS)).isFalse();
        assertThat(isFlaggedAfter(ATTENTION_AFTER_MILLIS)).isTrue();
    }

    @Test
    void waitDoesNotHideAnotherPendingCall() {
        begin(6, 0);
        assertUnchanged(s.apply(new Command.WaitPlanned(GID, List.of(0), HOUR_MILLIS)));
        s.done(0, Operation.ACTION);
        assertUnchanged(s.apply(BOTH_WAIT));
        assertThat(isFlaggedAfter(ATTENTION_AFTER_MILLIS)).isTrue();
    }

    @Test
    void deadlineEndsTheWait() {
        begin(6, 10_000);
        s.apply(BOTH_WAIT);
        s.pass(10_000);
        assertThat(s.state()).isEqualTo(State.COMPENSATING);
        assertUnchanged(s.apply(BOTH_WAIT));
        assertThat(isFlaggedAfter(ATTENTION_AFTER_MILLIS)).isTrue();
    }

    @Test
    void earlierRulesFlagTheWait() {
        begin(5, 0);
        assertUnchanged(s.apply(BOTH_WAIT));
        assertThat(isFlaggedAfter(ATTENTION_AFTER_MILLIS)).isTrue();
    }
}
