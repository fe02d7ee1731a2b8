package io.holdfast.core;

import static io.holdfast.core.Scenario.GID;
import static io.holdfast.core.Scenario.assertChanged;
import static io.holdfast.core.Scenario.assertRefused;
import static io.holdfast.core.Scenario.assertUnchanged;
import static io.holdfast.core.Scenario.branch;
import static io.holdfast.core.Scenario.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Outcome.PayloadKind;
import io.holdfast.core.Outcome.StoredPayload;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Branches whose Try another process calls than the one that decides. */
class JoinedTest {

    private final Scenario s = new Scenario();

    private void begin() {
        s.apply(new Command.Activate(2));
        s.begin(Mode.TCC, branch("own.1"));
    }

    private Reply join(BranchSpec... branches) {
        return s.apply(new Command.Register(GID, List.of(branches), true, List.of()));
    }

    private Reply tried(String branchId, @Nullable Payload result) {
        return s.apply(new Command.Register(GID, List.of(), true, List.of(new Command.Tried(branchId, result))));
    }

    private Reply confirm(String... givenUp) {
        return s.apply(new Command.Decide(GID, Decision.CONFIRM, "", List.of(), Command.CallChanges.NONE,
                List.of(givenUp)));
    }

    @Test
    void aConfirmWaitsForNoTryButBecomesACancelWithoutOne() {
        begin();
        join(branch("1.stock.1"), branch("1.money.1"));
        tried("1.stock.1", null);
        assertChanged(confirm());
        assertThat(s.state()).isEqualTo(State.CANCELLING);
        assertThat(s.transaction().reason()).contains("1.money.1");
        assertThat(s.calls()).containsExactlyInAnyOrder("0 cancel", "1 cancel", "2 cancel");
    }

    @Test
    void recordedTrysAreConfirmedWithWhatTheyReturned() {
        begin();
        join(branch("1.stock.1"), branch("1.money.1"));
        assertChanged(tried("1.stock.1", null));
        assertChanged(tried("1.money.1", payload("hold 7")));
        assertThat(s.last.kept()).containsExactly(new StoredPayload(GID, 2, PayloadKind.TRY_RESULT, payload("hold 7")));
        assertUnchanged(tried("1.money.1", payload("hold 8")));
        assertUnchanged(tried("1.stock.1", null));
        confirm();
        assertThat(s.state()).isEqualTo(State.CONFIRMING);
        assertThat(s.transaction().branches()).extracting(Branch::tryResultBytes).containsExactly(-1, -1, 6);
    }

    @Test
    void aRequestWithoutAnAnswerMayHaveBegunNothing() {
        begin();
        join(branch("2.stock.1"));
        tried("2.stock.1", null);
        confirm("1", "22", "3");
        assertThat(s.state()).isEqualTo(State.CONFIRMING);
    }

    @Test
    void aRequestWithoutAnAnswerThatHasBegunABranchCancels() {
        begin();
        join(branch("2.stock.1"));
        tried("2.stock.1", null);
        confirm("2");
        assertThat(s.state()).isEqualTo(State.CANCELLING);
        assertThat(s.transaction().reason()).contains("request 2");
        assertRefused(confirm("2"), ErrorCode.DECISION_CONFLICT);
    }

    @Test
    void aTryOfAnUnknownBranchIsRefused() {
        begin();
        assertRefused(tried("1.stock.1", null), ErrorCode.INVALID);
    }

    @Test
    void aLogThatActivatesNoNewerRulesIsReplayedByTheOldOnes() {
        s.begin(Mode.TCC, branch("own.1"));
        join(branch("1.stock.1"));
        assertUnchanged(tried("1.stock.1", payload("ignored")));
        confirm("1");
        assertThat(s.state()).isEqualTo(State.CONFIRMING);
        assertThat(s.transaction().branches()).extracting(Branch::tryResultBytes).containsExactly(-1, -1);
    }
}
