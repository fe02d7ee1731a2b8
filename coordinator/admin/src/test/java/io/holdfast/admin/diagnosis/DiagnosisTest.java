package io.holdfast.admin.diagnosis;

import static io.holdfast.testkit.server.Transactions.branch;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.Hold;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.core.TransactionSpec;
import io.holdfast.core.WorkflowState;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.operations.Decisions;
import io.holdfast.testkit.server.Transactions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the person on call reads. */
class DiagnosisTest {

    private static final PendingCall FAILING = new PendingCall(1, "confirm", 12, "status 503: try\n later.", 5_000,
            65_000, false);
    private static final PendingCall UNDER_WAY = new PendingCall(0, "confirm", 1, "", 1_500, 0, true);

    @Test
    void undecidedItWaitsForItsCaller() {
        Diagnosis told = of(State.TRYING, "", 0, List.of(), idle("01"));
        assertThat(told.stateText()).isEqualTo("undecided: Try phase with 1 branch");
        assertThat(told.whyStuck()).isEqualTo("The caller has not decided yet.");
        assertThat(told.ifNothingIsDone()).isEqualTo(
                "If the caller does not decide within 25 s, the coordinator cancels the transaction and calls"
                        + " Cancel for every branch.");
        assertThat(told.held()).containsExactly("01");
        assertThat(told.branchText(0)).isEqualTo("registered; the caller invokes Try");
        assertThat(of(State.TRYING, "", 8_000, List.of()).whyStuck())
                .isEqualTo("The caller has not decided yet; its last heartbeat arrived 2 s ago.");
        assertThat(of(State.TRYING, "frozen", 0, List.of()).ifNothingIsDone())
                .isEqualTo("If the caller does not decide within 25 s, the coordinator decides to cancel, but calls no "
                        + "participant until an operator resumes the transaction.");
    }

    @Test
    void decidedItNamesTheCallThatFailsMost() {
        Diagnosis told = of(State.CONFIRMING, "", 0, List.of(UNDER_WAY, FAILING), owed("01"), owed("02"), done("03"));
        assertThat(told.stateText()).isEqualTo("decided to confirm; 1 of 3 branches are confirmed");
        assertThat(told.whyStuck())
                .isEqualTo("Confirm of branch 02 at 127.0.0.1 has not succeeded after 12 attempts; the last error was: "
                        + "status 503: try later; 1 more branch is waiting too.");
        assertThat(told.ifNothingIsDone()).isEqualTo(
                "Confirm is called now, then retried with a backoff of at most 5 min until it completes; the "
                        + "decision is final.");
        assertThat(told.held()).containsExactly("01", "02");
        assertThat(told.branchText(0)).isEqualTo("Confirm is pending; 1 attempt, one in progress");
        assertThat(told.branchText(1)).isEqualTo("Confirm is pending; 12 attempts");
        assertThat(told.branchText(2)).isEqualTo("confirmed");
    }

    @Test
    void ongoingWorkIsNotAnError() {
        PendingCall ongoing = new PendingCall(1, "confirm", 3, PendingCall.ONGOING, 5_000, 65_000, false);
        Diagnosis diagnosis = of(State.CONFIRMING, "", 0, List.of(ongoing), done("01"), owed("02"));
        assertThat(diagnosis.whyStuck()).contains("asked to be called again").doesNotContain("error");
        assertThat(diagnosis.waitReason()).isEqualTo(WaitReason.CALL);
        assertThat(diagnosis.waitBranchId()).isEqualTo("02");
    }

    @Test
    void callBehindAnOpenBreakerNamesTheCause() {
        PendingCall blocked = new PendingCall(0, "confirm", 0, "no connection", -1, 0, false);
        Diagnosis diagnosis = of(State.CONFIRMING, "", 0, List.of(blocked), owed("01"));
        assertThat(diagnosis.whyStuck()).endsWith("circuit breaker is open: no connection.");
        assertThat(diagnosis.ifNothingIsDone()).startsWith("Confirm is called as soon as the participant is reachable");
    }

    @Test
    void aCallThatWaitsTellsWhenItIsMadeAgain() {
        assertThat(of(State.CONFIRMING, "", 0, List.of(FAILING), done("01"), owed("02")).ifNothingIsDone())
                .startsWith("Confirm is called again in 1 min 5 s, then retried with a backoff");
        assertThat(of(State.CONFIRMING, "", 0, List.of(UNDER_WAY), owed("01")).whyStuck())
                .isEqualTo("Confirm of branch 01 at 127.0.0.1 has been in progress for 1 s.");
        assertThat(of(State.CONFIRMING, "", 0, List.of(), owed("01")).whyStuck())
                .isEqualTo("The server is recording a participant's response.");
    }

    @Test
    void withoutAWorkerItSaysSo() {
        PendingCall due = new PendingCall(0, "confirm", 0, "", -1, 0, false, true);
        Diagnosis told = of(State.CONFIRMING, "", 0, List.of(due), owed("01"));
        assertThat(told.whyStuck())
                .isEqualTo(
                        "Confirm of branch 01 at 127.0.0.1 is waiting for a free slot: all workers are busy, none "
                                + "is connected, or the server is paused.");
        assertThat(told.ifNothingIsDone())
                .startsWith("Confirm is called as soon as a worker has a free slot, then retried with");
    }

    @Test
    void pausedItSaysByWhatAndThatTheDecisionStands() {
        Diagnosis told = of(State.CANCELLING, "stock is being counted.", 0, List.of(),
                branch("01", Progress.IDLE, Progress.OWED), branch("02", Progress.IDLE, Progress.DONE));
        assertThat(told.whyStuck()).isEqualTo("An operator paused the transaction: stock is being counted.");
        assertThat(told.ifNothingIsDone())
                .isEqualTo(
                        "No participant is called until an operator resumes the transaction; the decision is final.");
        assertThat(told.held()).containsExactly("01");
        assertThat(told.branchText(0)).isEqualTo("Cancel is pending; calls are paused");
        assertThat(told.branchText(1)).isEqualTo("cancelled");
    }

    @Test
    void aSagaHoldsWhatItMayHaveToTakeBack() {
        Branch[] branches = {branch("a", Progress.DONE, Progress.IDLE), branch("b", Progress.OWED, Progress.IDLE),
                branch("c", Progress.IDLE, Progress.IDLE)};
        Diagnosis running = of(State.RUNNING, "", 0, List.of(), branches);
        assertThat(running.stateText()).isEqualTo("running; 1 of 3 actions are done");
        assertThat(running.held()).containsExactly("a", "b");
        assertThat(running.ifNothingIsDone()).contains("in 25 s the deadline expires and the Saga compensates");
        assertThat(running.branchText(2)).isEqualTo("waiting for earlier steps");

        Diagnosis back = of(State.COMPENSATING, "", 0, List.of(), branch("a", Progress.DONE, Progress.IDLE),
                branch("b", Progress.ABANDONED, Progress.DONE), branch("c", Progress.IDLE, Progress.IDLE));
        assertThat(back.stateText()).isEqualTo(
                "decided to compensate; 1 of 2 actions that may have run are compensated");
        assertThat(back.held()).containsExactly("a");
        assertThat(back.branchText(0)).isEqualTo("compensation is waiting for later steps to be compensated");
        assertThat(back.branchText(1)).isEqualTo("compensated");
        assertThat(back.branchText(2)).isEqualTo("never started");
        assertThat(back.deadlineInMillis()).isEqualTo(-1);
    }

    @Test
    void finishedNothingMoreHappens() {
        for (State state : List.of(State.CONFIRMED, State.CANCELLED)) {
            Diagnosis told = of(state, "", 0, List.of(), done("01"));
            assertThat(told.whyStuck()).isEqualTo("The transaction is finished.");
            assertThat(told.ifNothingIsDone()).isEqualTo("No further calls are made.");
            assertThat(told.held()).isEmpty();
        }
        assertThat(of(State.SETTLED_BY_HAND, "", 0, List.of(), owed("01"), done("02")).held()).containsExactly("01");
    }

    /** Each is one sentence, whatever the state and whatever is known of the calls. */
    @Test
    void everySentenceIsOne() {
        for (State state : State.values()) {
            for (String paused : List.of("", "why")) {
                for (List<PendingCall> calls : List.of(List.<PendingCall>of(), List.of(FAILING, UNDER_WAY))) {
                    Diagnosis told = of(state, paused, 0, calls, owed("01"), owed("02"));
                    List<String> sentences = new ArrayList<>(List.of(told.whyStuck(), told.ifNothingIsDone()));
                    assertThat(sentences).allSatisfy(sentence -> assertThat(sentence).doesNotContain("\n")
                            .endsWith(".").matches("[A-Z].*").doesNotContain(". "));
                    assertThat(told.stateText()).isNotBlank();
                    assertThat(told.branchText(0)).isNotBlank();
                }
            }
        }
    }

    @Test
    void listsNameTheErrorAndTheTargetThatTheScreenNames() {
        Branch earlier = withError(Progress.OWED, "an error of yesterday");
        Branch done = withError(Progress.DONE, "an error that is over");
        Diagnosis listed = Diagnosis.ofListed(transaction(State.CONFIRMING, "", 0, done, earlier),
                List.of(new PendingCall(1, "confirm", 3, "status 500: oops", 10, 10, false)));
        assertThat(listed.lastError()).isEqualTo("status 500: oops");
        assertThat(listed.whyStuck()).contains(listed.lastError(), listed.owedTarget());

        Diagnosis restarted = Diagnosis.ofListed(transaction(State.CONFIRMING, "", 0, done, earlier), List.of());
        assertThat(restarted.lastError()).isEqualTo("an error of yesterday");
        assertThat(Diagnosis.ofListed(transaction(State.CONFIRMING, "", 0, owed("01")), List.of()).lastError())
                .isEmpty();
    }

    @Test
    void theDecisionIsKnownAlsoOfWhatWasSettled() {
        Transaction settled = transaction(State.SETTLED_BY_HAND, "", 0);
        assertThat(Decisions.of(settled)).isNull();
        assertThat(Decisions.of(new Transaction(settled.terms(), settled.state(), List.of(), "", 0, 0, 0, 0, 0, "", "",
                List.of(new Transaction.Audit(1, OperatorAction.SETTLE, "ann", "why", State.CONFIRMING)))))
                .isEqualTo(io.holdfast.api.Decision.CONFIRM);
    }

    private static Branch withError(Progress progress, String error) {
        return new Branch("01", "http://pay:80/confirm", "http://pay:80/cancel", 0, 0, -1, progress, Progress.IDLE,
                false,
                error, 0, 0);
    }

    private static Branch idle(String id) {
        return branch(id, Progress.IDLE, Progress.IDLE);
    }

    private static Branch owed(String id) {
        return branch(id, Progress.OWED, Progress.IDLE);
    }

    private static Branch done(String id) {
        return branch(id, Progress.DONE, Progress.IDLE);
    }

    private static Diagnosis of(State state, String paused, long heartbeatAt, List<PendingCall> calls,
            Branch... branches) {
        return new Diagnosis(new TransactionView(transaction(state, paused, heartbeatAt, branches), calls, List.of(),
                10_000));
    }

    private static Transaction transaction(State state, String paused, long heartbeatAt, Branch... branches) {
        Mode mode = state == State.RUNNING || state == State.COMPENSATING ? Mode.SAGA : Mode.TCC;
        TransactionSpec terms = new TransactionSpec("g", mode, 7, Transactions.CREATED_MILLIS, 30_000, 35_000,
                CallPolicy.NATIVE,
                SagaOrder.SEQUENTIAL, Attributes.NONE);
        return new Transaction(terms, state, List.of(branches), "", Transactions.CREATED_MILLIS, 0, 0, 0, 0, paused, "",
                List.of(), heartbeatAt, Hold.NONE, WorkflowState.NONE);
    }
}
