package io.holdfast.core;

import static io.holdfast.core.Scenario.GID;
import static io.holdfast.core.Scenario.assertChanged;
import static io.holdfast.core.Scenario.assertRefused;
import static io.holdfast.core.Scenario.assertUnchanged;
import static io.holdfast.core.Scenario.branch;
import static io.holdfast.core.Scenario.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SignalsTest {

    private static final long HOUR = 3_600_000;

    private final Scenario s = new Scenario();

    @BeforeEach
    void begin() {
        s.apply(new Command.Activate(Core.VERSION));
        s.begin(GID, Mode.SAGA, 0, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL, branch("w"));
    }

    private Reply await(int step, String name, long timeoutMillis) {
        return s.apply(new Command.Await(GID, "w", step, name, timeoutMillis, ""));
    }

    private Reply signal(String id) {
        return s.apply(new Command.SendSignal(GID, "paid", id, payload("7")));
    }

    private Wait current() {
        return Objects.requireNonNull(s.transaction().workflow().waitOf(0));
    }

    @Test
    void waitingWorkflowIsNeitherCalledNorFlaggedNorOld() {
        await(1, "paid", HOUR);
        s.pass(HOUR - 1);

        assertThat(s.calls()).isEmpty();
        assertThat(s.transaction().needsAttention()).isFalse();
        assertThat(s.core.oldestUnfinishedWallMillis()).isZero();

        assertChanged(signal("a"));
        assertThat(s.calls()).containsExactly("0 action");
        s.pass(Core.ATTENTION_AFTER_MILLIS);
        assertThat(s.transaction().needsAttention()).isTrue();
    }

    @Test
    void earlySignalsAreTakenInOrderAndDuplicatesIgnored() {
        signal("a");
        assertUnchanged(signal("a"));
        signal("b");

        await(1, "paid", HOUR);
        assertUnchanged(await(1, "paid", HOUR));
        assertThat(current().signalId()).isEqualTo("a");
        await(2, "paid", HOUR);
        assertThat(current().signalId()).isEqualTo("b");
        assertRefused(await(1, "paid", HOUR), ErrorCode.WRONG_STATE);
        assertThat(s.transaction().workflow().payloadBytes()).isEqualTo(1);
    }

    @Test
    void signalInTheEntryOfTheTimeoutWins() {
        await(1, "paid", HOUR);

        s.later(HOUR);
        assertChanged(signal("a"));

        assertThat(current().status()).isEqualTo(Wait.Status.SIGNALLED);
    }

    @Test
    void afterATimeoutTheNextWaitDecides() {
        await(1, "paid", HOUR);
        s.pass(HOUR);
        assertThat(s.calls()).containsExactly("0 action");
        assertRefused(signal("a"), ErrorCode.UNKNOWN_OUTCOME);

        await(2, "", HOUR);
        assertRefused(signal("a"), ErrorCode.TOO_LATE);

        s.pass(HOUR);
        await(3, "paid", HOUR);
        assertChanged(signal("a"));
    }

    @Test
    void zeroTimeoutMakesNoSenderLate() {
        await(1, "paid", 0);

        assertThat(current().status()).isEqualTo(Wait.Status.TIMED_OUT);
        assertChanged(signal("a"));
    }

    @Test
    void afterTheEndOnlyAReceivedSignalIsAcknowledged() {
        signal("a");
        signal("b");
        await(1, "paid", HOUR);
        s.done(0, Operation.ACTION);

        assertUnchanged(signal("a"));
        assertRefused(signal("b"), ErrorCode.TOO_LATE);
        assertRefused(signal("c"), ErrorCode.TOO_LATE);
        assertThat(s.transaction().workflow().payloadBytes()).isZero();
    }

    @Test
    void cancellationEndsTheWait() {
        await(1, "paid", HOUR);

        s.cancel("changed her mind");

        assertThat(s.calls()).containsExactly("0 compensate");
        assertRefused(signal("a"), ErrorCode.TOO_LATE);
    }

    @Test
    void unreadableSignalIsKeptBehindTheNextOne() {
        signal("bad");
        signal("good");
        await(1, "paid", HOUR);

        s.apply(new Command.Await(GID, "w", 1, "paid", HOUR, "bad"));

        assertThat(current().signalId()).isEqualTo("good");
        assertThat(Objects.requireNonNull(s.transaction().workflow().nextSignal("paid")).payload())
                .isEqualTo(payload("7"));
    }

    @Test
    void signalsAreBoundedInCountAndBytes() {
        assertRefused(s.apply(new Command.SendSignal(GID, "paid", "big",
                Payload.of(new byte[WorkflowCommands.MAX_PAYLOAD_BYTES + 1]))), ErrorCode.OVERLOADED);
        for (int i = 0; i < WorkflowCommands.MAX_SIGNALS; i++) {
            assertChanged(signal("s" + i));
        }

        assertRefused(signal("one more"), ErrorCode.TOO_LARGE);
        assertUnchanged(signal("s0"));
    }

    @Test
    void restoredWorkflowIsCalledOnceAndWaitsAgainInFull() {
        await(1, "paid", HOUR);
        s.apply(new Command.HoldUnfinished());
        s.pass(2 * HOUR);

        s.operate(Command.OperatorAction.RESUME, "");
        assertThat(s.calls()).containsExactly("0 action");
        s.pass(1_000);
        await(1, "paid", HOUR);
        s.pass(HOUR - 1);

        assertThat(s.calls()).isEmpty();
        assertChanged(signal("a"));
    }

    @Test
    void restoredSleepKeepsItsEnd() {
        await(1, "", 2 * HOUR);
        s.apply(new Command.HoldUnfinished());
        s.pass(HOUR);
        s.operate(Command.OperatorAction.RESUME, "");
        await(1, "", 2 * HOUR);

        s.pass(HOUR);

        assertThat(current().status()).isEqualTo(Wait.Status.TIMED_OUT);
    }

    @Test
    void restoredWorkflowDoesNotCallASignalLateThatItMayHaveReceived() {
        await(1, "paid", HOUR);
        s.apply(new Command.HoldUnfinished());
        s.operate(Command.OperatorAction.RESUME, "");
        s.operate(Command.OperatorAction.CANCEL, "");

        assertRefused(signal("a"), ErrorCode.UNKNOWN_OUTCOME);
    }

    @Test
    void onlySagasUnderTheNewRulesTakeSignals() {
        s.begin("tcc", Mode.TCC);
        assertRefused(s.apply(new Command.SendSignal("tcc", "paid", "a", Payload.EMPTY)), ErrorCode.MODE_CONFLICT);
        assertRefused(s.apply(new Command.SendSignal("none", "paid", "a", Payload.EMPTY)), ErrorCode.NOT_FOUND);

        Scenario earlier = new Scenario();
        earlier.apply(new Command.Activate(WorkflowState.SINCE_VERSION - 1));
        earlier.begin(Mode.SAGA, branch("w"));
        assertRefused(earlier.apply(new Command.SendSignal(GID, "paid", "a", Payload.EMPTY)), ErrorCode.UNSUPPORTED);
    }

    @Test
    void sagaCannotBeCancelledOnceItsListenerIsDue() {
        Scenario saga = new Scenario();
        saga.apply(new Command.Activate(Core.VERSION));
        saga.begin(GID, Mode.SAGA, 1_000, CallPolicy.NATIVE,
                new SagaOrder(true, List.of(List.of(), List.of(0)), false, true), branch("a"), branch("listener"));
        saga.done(0, Operation.ACTION);

        saga.pass(2_000);
        assertRefused(saga.cancel("too late"), ErrorCode.DECISION_CONFLICT);
        assertRefused(saga.operate(Command.OperatorAction.CANCEL, "too late"), ErrorCode.WRONG_STATE);
        saga.done(1, Operation.ACTION);

        assertThat(saga.state()).isEqualTo(State.CONFIRMED);
    }
}
