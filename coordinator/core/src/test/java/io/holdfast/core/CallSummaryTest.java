package io.holdfast.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CallSummaryTest {

    private static final CallSummary FIRST = new CallSummary(3, 1_000, 20);
    private static final CallSummary SECOND = new CallSummary(1, 2_000, 5);

    private static Scenario rejected(int version, @Nullable CallSummary summary) {
        Scenario s = new Scenario();
        s.apply(new Command.Activate(version));
        s.begin(Mode.SAGA, Scenario.branch("a"));
        s.apply(new Command.Answered(Scenario.GID, 0, Operation.ACTION, false, false, "no", summary));
        return s;
    }

    @Test
    void eachOperationKeepsTheSummaryOfItsFirstAnswer() {
        Scenario s = rejected(6, FIRST);
        s.apply(new Command.Answered(Scenario.GID, 0, Operation.ACTION, true, false, "", SECOND));
        s.apply(new Command.Answered(Scenario.GID, 0, Operation.COMPENSATE, true, false, "", SECOND));
        assertThat(s.transaction().branches().getFirst().forwardSummary()).isEqualTo(FIRST);
        assertThat(s.transaction().branches().getFirst().backwardSummary()).isEqualTo(SECOND);
    }

    @Test
    void summaryIsStateOnlyOnceItsRulesAreActive() {
        assertThat(rejected(5, FIRST).core.stateHash()).isEqualTo(rejected(5, null).core.stateHash());
        assertThat(rejected(6, FIRST).core.stateHash()).isNotEqualTo(rejected(6, SECOND).core.stateHash());
    }
}
