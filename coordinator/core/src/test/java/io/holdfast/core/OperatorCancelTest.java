package io.holdfast.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OperatorCancelTest {

    private final Scenario s = new Scenario();

    private Reply cancel() {
        return s.operate(Command.OperatorAction.CANCEL, "abandoned");
    }

    @Test
    void cancelsAndAuditsOnceItsRulesAreActive() {
        s.begin(Mode.TCC, Scenario.branch("a"));
        Scenario.assertRefused(cancel(), ErrorCode.UNSUPPORTED);
        s.apply(new Command.Activate(Core.VERSION));
        Scenario.assertChanged(cancel());
        assertThat(s.calls()).containsExactly("0 cancel");
        assertThat(s.transaction().audit()).map(Transaction.Audit::stateBefore).containsExactly(State.TRYING);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesWhatIsDecidedOrPrepared(boolean isPrepared) {
        s.apply(new Command.Activate(Core.VERSION));
        s.begin(Mode.TCC, Scenario.branch("a"));
        Scenario.assertChanged(isPrepared
                ? s.apply(new Command.Prepare(Scenario.GID, new Callback("http://owner/", 1_000), List.of()))
                : s.confirm());
        Transaction before = s.transaction();
        Scenario.assertRefused(cancel(), ErrorCode.WRONG_STATE);
        assertThat(s.transaction()).isEqualTo(before);
    }
}
