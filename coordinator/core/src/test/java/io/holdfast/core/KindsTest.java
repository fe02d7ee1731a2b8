package io.holdfast.core;

import static io.holdfast.core.Scenario.GID;
import static io.holdfast.core.Scenario.assertChanged;
import static io.holdfast.core.Scenario.assertRefused;
import static io.holdfast.core.Scenario.assertUnchanged;
import static io.holdfast.core.Scenario.branch;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.WorkflowStep.Phase;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KindsTest {

    private static final Callback OWNER = new Callback("http://owner/check", 1_000);
    private static final Command PREPARE = new Command.Prepare(GID, OWNER, List.of());

    private final Scenario s = new Scenario(new Limits(10, 8_000, 3, 10));

    @BeforeEach
    void activate() {
        s.apply(new Command.Activate(Core.VERSION));
    }

    @Test
    void preparedTccWaitsForItsOwner() {
        s.begin(Mode.TCC, branch("a"));
        assertChanged(s.apply(PREPARE));
        assertThat(s.last.owed()).singleElement().matches(Outcome.Obligation::isCallback);
        assertUnchanged(s.apply(PREPARE));
        assertRefused(s.apply(new Command.Prepare(GID, new Callback("http://other/", 1), List.of())),
                ErrorCode.WRONG_STATE);
        s.pass(3_600_000);
        assertRefused(s.cancel("operator"), ErrorCode.MODE_CONFLICT);
        assertRefused(s.register(branch("b")), ErrorCode.MODE_CONFLICT);
        assertChanged(s.apply(Command.Resolve.confirm(GID, TransactionKind.TCC, Command.CallChanges.NONE, 0)));
        assertThat(s.calls()).containsExactly("0 confirm");
        assertRefused(s.apply(Command.Resolve.cancel(GID, TransactionKind.TCC, "")), ErrorCode.DECISION_CONFLICT);
    }

    @Test
    void tccIsNotPreparedWithoutItsTrysOrAfterItsDeadline() {
        s.begin(Mode.TCC);
        s.apply(new Command.Register(GID, List.of(branch("a")), true, List.of()));
        assertRefused(s.apply(PREPARE), ErrorCode.WRONG_STATE);
        s.apply(new Command.Register(GID, List.of(), true, List.of(new Command.Tried("a", null))));
        s.pass(30_000);
        assertRefused(s.apply(PREPARE), ErrorCode.WRONG_STATE);
    }

    @Test
    void deadlineFromEarlierRulesDoesNotDiscardAMessage() {
        begin(new KindTerms.Message(OWNER, 0, 0, 0), 5_000);
        s.pass(5_000);
        assertThat(s.transaction().isPrepared()).isTrue();
        assertThat(s.core.nextWakeAtMillis()).isGreaterThan(s.core.nowMillis());
    }

    @Test
    void ownerIsNotLateBeforeItsCallbackIsDue() {
        begin(new KindTerms.Message(new Callback(OWNER.url(), 3_000_000), 0, 0, 0), 0);
        s.pass(3_000_000);
        assertThat(s.transaction().needsAttention()).isFalse();
        s.pass(Core.ATTENTION_AFTER_MILLIS);
        assertThat(s.transaction().needsAttention()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0,TOO_LARGE", "4000,OVERLOADED"})
    void workflowAtALimitCanStillFailAndRollBack(int resultBytes, ErrorCode limit) {
        begin(new KindTerms.Workflow(OWNER, ""), 0);
        for (String id : List.of("1", "2", "3")) {
            assertChanged(record(id, Phase.ACTION, true, resultBytes));
        }
        assertRefused(record("4", resultBytes == 0 ? Phase.ACTION : Phase.BUSINESS, true, 0), limit);
        assertChanged(record("4", Phase.ACTION, false, 20));
        for (String id : List.of("4", "3", "2", "1", "without action")) {
            assertChanged(record(id, Phase.ROLLBACK, true, 0));
        }
    }

    @Test
    void rollbackRecordsAreLimitedToo() {
        begin(new KindTerms.Workflow(OWNER, ""), 0);
        List.of("1", "2", "3").forEach(id -> assertChanged(record(id, Phase.ROLLBACK, true, 0)));
        assertRefused(record("4", Phase.ROLLBACK, true, 0), ErrorCode.TOO_LARGE);
    }

    private void begin(KindTerms terms, long deadlineMillis) {
        assertChanged(s.apply(new Command.Begin(GID, Mode.TCC, deadlineMillis, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL,
                Attributes.NONE, List.of()).as(terms)));
    }

    private Reply record(String id, Phase phase, boolean succeeded, int bytes) {
        return s.apply(
                new Command.RecordStep(GID, new WorkflowStep(id, phase, succeeded), Payload.of(new byte[bytes])));
    }
}
