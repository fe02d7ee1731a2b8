package io.holdfast.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.core.Command;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whether a call says that an earlier attempt may have taken effect. An XA commit that finds no branch depends on it. */
class RepeatedCallsTest {

    private Rig rig = new Rig();

    RepeatedCallsTest() throws StorageException {
        rig.begin("g", Mode.TCC, Rig.branch("01"));
    }

    private void confirm(Trouble firstResult) {
        rig.script = call -> rig.calls.size() == 1 ? new Result.Unknown(firstResult, "failed") : Rig.OK;
        rig.submit(Rig.decision("g", Decision.CONFIRM));
    }

    private void operate(OperatorAction action) {
        rig.submit(new Command.Operate("g", action, "ann", ""));
    }

    private List<Boolean> repetitions() {
        return rig.run(60_000).calls.stream().map(made -> made.call().mayBeRepetition()).toList();
    }

    @Test
    void aTimeoutMayHaveTakenEffect() {
        confirm(Trouble.TIMED_OUT);
        assertThat(repetitions()).containsExactly(false, true);
    }

    @Test
    void aRefusedConnectionHasNoEffect() {
        confirm(Trouble.NOT_CONNECTED);
        assertThat(repetitions()).containsExactly(false, false);
    }

    @Test
    void aPauseDoesNotHideAnEarlierAttempt() {
        confirm(Trouble.TIMED_OUT);
        operate(OperatorAction.PAUSE);
        operate(OperatorAction.RESUME);
        assertThat(repetitions()).containsExactly(false, true);
    }

    @Test
    void aRestartDuringAPauseDoesNotHideAnEarlierAttempt() throws StorageException {
        confirm(Trouble.TIMED_OUT);
        operate(OperatorAction.PAUSE);
        rig = rig.restart();
        operate(OperatorAction.RESUME);
        assertThat(repetitions()).containsExactly(true);
    }

    @Test
    void aPauseBeforeTheDecisionPrecedesAllAttempts() {
        operate(OperatorAction.PAUSE);
        confirm(Trouble.NOT_CONNECTED);
        operate(OperatorAction.RESUME);
        assertThat(repetitions()).containsExactly(false, false);
    }
}
