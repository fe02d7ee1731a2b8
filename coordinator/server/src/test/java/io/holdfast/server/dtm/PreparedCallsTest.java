package io.holdfast.server.dtm;

import static io.holdfast.server.dtm.DtmWorkflowTest.attributes;
import static io.holdfast.server.dtm.DtmWorkflowTest.workflow;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Label;
import io.holdfast.core.Command;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.server.participant.DtmWords;
import io.holdfast.server.testing.RecordingCoordinator;
import io.holdfast.server.testing.Transactions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PreparedCallsTest {

    private final RecordingCoordinator coordinator = new RecordingCoordinator();
    private final PreparedTransactions prepared = new PreparedTransactions();
    private final List<Call> calls = new ArrayList<>();
    private final List<Consumer<Result>> answers = new ArrayList<>();
    private boolean leads = true;
    private final PreparedCalls clients = new PreparedCalls(prepared, coordinator, () -> leads, (call, whenDone) -> {
        calls.add(call);
        answers.add(whenDone);
    });

    @AfterEach
    void stop() {
        clients.close();
    }

    /** After a restart, or on another node, nothing but the stored transaction is known. */
    @Test
    void aStoredWorkflowRunsAgainInItsClient() {
        stored(workflow(State.TRYING));

        clients.round();

        assertThat(calls).hasSize(1);
        Call call = calls.getFirst();
        assertThat(call.url()).isEqualTo("http://127.0.0.1:1/run");
        assertThat(call.branchId()).isEqualTo("00");
        assertThat(DtmWords.transType(call.mode(), call.wire())).isEqualTo("workflow");
        assertThat(DtmWords.operation(call.wire(), call.operation())).isEqualTo("order ä");
        assertThat(new String(call.body().bytes(), StandardCharsets.UTF_8)).isEqualTo("42");
    }

    @Test
    void whatIsOnALaterPageIsFoundToo() {
        coordinator.lists(query -> query.cursor().isEmpty()
                ? new Page(List.of(Transactions.tcc("g1", State.TRYING)), "g1")
                : new Page(List.of(message()), ""));
        coordinator.knows(message());
        clients.round();
        assertThat(calls).isEmpty();
        clients.round();
        assertThat(calls).singleElement().extracting(Call::gid).isEqualTo("m1");
    }

    /** Of a message only its sender knows whether the database has committed. */
    @Test
    void theSenderOfAMessageDecides() {
        stored(message());
        clients.round();
        coordinator.answers(Transactions.changed(message()));
        answers.getFirst().accept(new Result.Failure("rolled back"));
        assertThat(coordinator.only(Command.Decide.class).decision()).isEqualTo(Decision.CANCEL);
        answers.getFirst().accept(new Result.Success(false));
        assertThat(((Command.Decide) coordinator.commands().getLast()).decision()).isEqualTo(Decision.CONFIRM);
    }

    @Test
    void aSenderWithoutAnAnswerDecidesNothingAndIsAskedAgain() {
        stored(message());
        clients.round();
        answers.getFirst().accept(new Result.Unknown(Trouble.TIMED_OUT, "no answer"));
        answers.getFirst().accept(new Result.Ongoing("it has not committed yet"));
        assertThat(coordinator.commands()).isEmpty();
        prepared.alive("m1", 0);
        clients.round();
        assertThat(calls).hasSize(2);
    }

    @Test
    void itNeverRunsTwiceAtOnce() {
        stored(workflow(State.TRYING));
        clients.round();

        prepared.alive("w1", 0);
        clients.round();
        assertThat(calls).hasSize(1);

        answers.getFirst().accept(new Result.Unknown(Trouble.CONNECTION_LOST, "lost"));
        prepared.alive("w1", 0);
        clients.round();
        assertThat(calls).hasSize(2);
    }

    @Test
    void onlyTheLeaderCallsAndOnlyWhatHasNotEnded() {
        stored(workflow(State.TRYING));
        leads = false;
        clients.round();
        assertThat(calls).isEmpty();

        leads = true;
        coordinator.knows(workflow(State.CONFIRMED));
        clients.round();
        assertThat(calls).isEmpty();
        assertThat(prepared.due(10)).isEmpty();
    }

    @Test
    void operatorsSeeAWorkflowThatItsClientDoesNotEnd() {
        stored(workflow(State.TRYING));
        clients.round();
        for (int failures = 1; failures < 10; failures++) {
            prepared.failed("w1", workflow(State.TRYING).terms().policy());
        }

        answers.getFirst().accept(new Result.Unknown(Trouble.UNEXPECTED_ANSWER, "not registered"));

        assertThat(coordinator.only(Command.AttentionNeeded.class).reason())
                .isEqualTo("its client was called 10 times and has not ended it, last: not registered");
    }

    /** The body is the message of the client's service. */
    @Test
    void overGrpcTheInputIsAMessage() throws Exception {
        DtmWorkflowInput input = DtmWorkflowInput.of(attributes(List.of()).customData());

        assertThat(input.body("grpc://127.0.0.1:1/workflow.Workflow/Execute").bytes()).containsExactly(10, 2, '4', '2');
    }

    private static Transaction message() {
        return Transactions.with(Transactions.terms("m1", Mode.TCC, new Attributes(Attributes.MESSAGE, "", "", "",
                List.of(), false, List.of(new Label("query_prepared", "http://127.0.0.1:1/asked"),
                        new Label("check_after_millis", "10000")))),
                State.TRYING, "");
    }

    private void stored(Transaction transaction) {
        assertThat(transaction.mode()).isEqualTo(Mode.TCC);
        assertThat(transaction.terms().createdWallMillis()).isEqualTo(Transactions.CREATED_MILLIS);
        coordinator.knows(transaction);
        coordinator.lists(new Page(List.of(transaction), ""));
    }
}
