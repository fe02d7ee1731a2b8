package io.holdfast.engine;

import static io.holdfast.api.TransactionKind.MESSAGE;
import static io.holdfast.api.TransactionKind.WORKFLOW;
import static io.holdfast.engine.Rig.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.Core;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.core.Unfinished;
import io.holdfast.core.WorkflowStep;
import io.holdfast.core.WorkflowStep.Phase;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.engine.codec.StoredDecoder;
import io.holdfast.engine.codec.StoredEncoder;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages and workflows behave the same during a rolling upgrade and after it. */
@ParameterizedClass
@ValueSource(ints = {3, 5, Core.VERSION})
class PreparedTransactionsTest {

    private static final Callback OWNER = new Callback("http://owner/check", 10_000);
    private static final List<Header> HEADERS = List.of(new Header("x-shop", "1"));

    private Rig rig;

    PreparedTransactionsTest(int rules) throws StorageException {
        rig = Rig.withRules(rules);
    }

    @Test
    void callbackSendsACommittedMessage() {
        prepare("m", OWNER, 0);
        assertThat(rig.run(9_999).made()).isEmpty();
        assertThat(rig.run(1).made()).containsExactly("00 try", "01 confirm", "02 confirm");
        assertThat(find("m").state()).isEqualTo(State.CONFIRMED);
    }

    @Test
    void callbackDiscardsARolledBackMessage() {
        rig.script = call -> new Result.Failure("rolled back");
        prepare("m", OWNER, 0);
        assertThat(rig.run(60_000).made()).containsExactly("00 try");
        assertThat(find("m").state()).isEqualTo(State.CANCELLED);
    }

    @Test
    void silentSenderDecidesNothing() {
        rig.script = call -> new Result.Unknown(Trouble.TIMED_OUT, "timeout");
        prepare("m", OWNER, 0);
        assertThat(rig.run(3_600_000).made()).hasSizeGreaterThan(10).containsOnly("00 try");
        assertThat(find("m").isPrepared()).isTrue();
        assertThat(find("m").needsAttention()).isTrue();
    }

    @Test
    void withoutACallbackAddressAMessageIsSentAndAWorkflowWaits() {
        prepare("m", new Callback("", 1_000), 0);
        start("w", new Callback("", 1_000));
        rig.submit(new Command.Operate("m", OperatorAction.RETRY, "ops", ""));
        assertThat(rig.run(999).made()).as("its sender may still abort it").isEmpty();
        assertThat(rig.run(60_000).made()).containsExactly("01 confirm", "02 confirm");
        assertThat(find("w").isPrepared()).isTrue();
    }

    @Test
    void callbackAndDelaySurviveARestart() throws StorageException {
        prepare("m", OWNER, 600);
        rig = rig.restart();
        assertThat(rig.run(599_999).made()).containsExactly("00 try");
        assertThat(find("m").needsAttention()).as("a delay is not a lack of progress").isFalse();
        assertThat(rig.run(1).made()).containsExactly("00 try", "01 confirm", "02 confirm");
    }

    @Test
    void retryOfAnOperatorAdvancesACallbackButNotADelay() {
        prepare("m", OWNER, 20);
        rig.submit(new Command.Operate("m", OperatorAction.RETRY, "ops", ""));
        assertThat(rig.made()).containsExactly("00 try");
        rig.submit(new Command.Operate("m", OperatorAction.RETRY, "ops", ""));
        assertThat(rig.run(19_999).made()).hasSize(1);
        assertThat(rig.run(1).calls).hasSize(3)
                .allSatisfy(made -> assertThat(made.call().headers()).isEqualTo(HEADERS));
    }

    @Test
    void pausedMessageIsNotCalledBack() {
        prepare("m", OWNER, 0);
        rig.submit(new Command.Operate("m", OperatorAction.PAUSE, "ops", ""));
        assertThat(rig.run(60_000).made()).isEmpty();
        rig.submit(new Command.Operate("m", OperatorAction.RESUME, "ops", ""));
        assertThat(rig.run(10_000).made()).hasSize(3);
    }

    @Test
    void hungOwnerDoesNotDelayOtherCallbacks() {
        rig.script = call -> call.url().contains("hung") ? null : Rig.OK;
        for (int i = 0; i < 600; i++) {
            start("w" + i, new Callback("http://hung/run", 1_000));
        }
        prepare("m", OWNER, 0);
        rig.run(10_000);
        assertThat(find("m").state()).isEqualTo(State.CONFIRMED);
    }

    @Test
    void onlyTheOwnerChangesAPreparedTransaction() {
        prepare("m", OWNER, 0);
        start("w", OWNER);
        for (String gid : List.of("m", "w")) {
            Transaction before = find(gid);
            for (Command foreign : List.of(Rig.decision(gid, Decision.CONFIRM), Rig.decision(gid, Decision.CANCEL),
                    Rig.beginning(gid, Mode.TCC),
                    new Command.Register(gid, List.of(Rig.branch("09"))),
                    Command.Resolve.cancel(gid, gid.equals("m") ? WORKFLOW : MESSAGE, ""))) {
                assertRefused(rig.submit(foreign), ErrorCode.MODE_CONFLICT);
            }
            assertThat(find(gid)).isEqualTo(before);
        }
    }

    @Test
    void refusalOfAForeignCommandReportsTheCurrentState() {
        prepare("m", OWNER, 0);
        var unused = rig.engine.submit(new Command.Operate("m", OperatorAction.SETTLE, "ops", "why"));
        CompletableFuture<Reply> foreign = rig.engine.submit(Rig.decision("m", Decision.CANCEL));
        rig.coreAgent().poll();
        assertThat(rig.ask(foreign)).isInstanceOfSatisfying(Reply.Refused.class,
                refused -> assertThat(refused.transaction()).isEqualTo(find("m")));
    }

    @Test
    void commandsThatFollowABeginWithoutWaitingKeepTheirOrder() {
        var unused = rig.engine.submit(Rig.beginning("t", Mode.TCC));
        unused = rig.engine.submit(new Command.Register("t", List.of(Rig.branch("01"))));
        rig.submit(Rig.decision("t", Decision.CONFIRM));
        assertThat(rig.made()).containsExactly("01 confirm");
        assertRefused(rig.submit(Rig.decision("unknown", Decision.CONFIRM)), ErrorCode.NOT_FOUND);
    }

    @Test
    void decisionThatAnActivationOvertakesSucceeds() {
        prepare("m", OWNER, 0);
        CompletableFuture<Reply> sent = rig.engine
                .submit(Command.Resolve.confirm("m", MESSAGE, Command.CallChanges.NONE, 5_000));
        rig.submit(new Command.Activate(Core.VERSION));
        assertThat(rig.ask(sent)).isInstanceOf(Reply.Done.class);
        assertThat(rig.run(4_999).made()).isEmpty();
        assertThat(rig.run(60_000).made()).containsExactly("01 confirm", "02 confirm");
    }

    @Test
    void activeWorkflowIsNotResumedAndAnIdleOneOnlyOnceAtATime() {
        rig.script = call -> null;
        start("w", OWNER);
        rig.run(9_000);
        record("01", true, "a");
        rig.run(9_000);
        start("w", OWNER);
        assertThat(rig.run(9_999).made()).isEmpty();
        assertThat(rig.run(1).made()).containsExactly("00 try");
        record("02", true, "b");
        assertThat(rig.run(60_000).made()).hasSize(1);
        rig.calls.getFirst().whenDone().accept(Rig.OK);
        assertThat(rig.run(60_000).made()).hasSize(2);
        assertThat(find("w").isPrepared()).as("a response does not end it").isTrue();
    }

    @Test
    void callbackThatWaitsForASlotIsPostponedAndEndsWithItsWorkflow() {
        rig.script = call -> null;
        for (int i = 0; i < 600; i++) {
            prepare("m" + i, OWNER, 0);
        }
        start("w", OWNER);
        rig.run(10_000);
        record("01", true, "a");
        rig.script = call -> Rig.OK;
        List.copyOf(rig.calls).forEach(made -> made.whenDone().accept(Rig.OK));
        rig.run(1_000);
        rig.submit(Command.Resolve.cancel("w", WORKFLOW, ""));
        assertThat(rig.run(60_000).calls.stream().filter(made -> made.call().gid().equals("w")).count()).isZero();
    }

    @Test
    void firstRecordOfAStepCountsAcrossAnUpgrade() throws StorageException {
        start("w", OWNER);
        record("a-b", true, "x");
        for (int run = 0; run < 2; run++) {
            assertThat(record("a-b", true, "x")).isInstanceOf(Reply.Done.class);
            assertRefused(record("a-b", true, "y"), ErrorCode.BRANCH_CONFLICT);
            assertRefused(record("a-b", false, "x"), ErrorCode.BRANCH_CONFLICT);
            rig = rig.restart();
        }
    }

    @Test
    void resultAndStepsAreStored() throws Exception {
        start("w", OWNER);
        record("01", true, "x");
        rig.submit(new Command.Resolve("w", WORKFLOW, Decision.CONFIRM, "", Command.CallChanges.NONE, 0, "NDI="));
        Transaction finished = find("w");
        assertThat(finished.terms().kindTerms()).isEqualTo(new KindTerms.Workflow(OWNER, "NDI="));
        assertThat(finished.terms().callHeaders()).isEqualTo(HEADERS);
        rig = rig.restart();
        assertThat(find("w")).isEqualTo(finished);
        byte[] stored = StoredEncoder.unfinished(new Unfinished(finished, 0));
        assertThat(new StoredDecoder().unfinished(stored, 0, stored.length).transaction())
                .isEqualTo(finished);
    }

    private void prepare(String gid, Callback callback, int delaySeconds) {
        rig.submit(new Command.Begin(gid, Mode.TCC, 0, CallPolicy.NATIVE, SagaOrder.chain(2),
                new Attributes(Attributes.MESSAGE, "", "", "{\"delay\":" + delaySeconds + "}", HEADERS, false),
                Stream.of("01", "02").map(id -> new BranchSpec(id, "http://receiver/" + id, "", Payload.EMPTY))
                        .toList())
                .as(new KindTerms.Message(callback, delaySeconds * 1_000L, 7, 0)));
    }

    private void start(String gid, Callback callback) {
        rig.submit(new Command.Begin(gid, Mode.TCC, 0, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL,
                new Attributes(Attributes.WORKFLOW, "", "", "input", HEADERS, false), List.of())
                .as(new KindTerms.Workflow(callback, "")));
    }

    private Reply record(String id, boolean succeeded, String result) {
        return rig.submit(
                new Command.RecordStep("w", new WorkflowStep(id, Phase.ACTION, succeeded), Rig.payload(result)));
    }

    private Transaction find(String gid) {
        return Objects.requireNonNull(rig.engine.core().find(gid));
    }
}
