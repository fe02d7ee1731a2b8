package io.holdfast.dtm;

import static io.holdfast.testkit.server.Transactions.changed;
import static io.holdfast.testkit.server.Transactions.known;
import static io.holdfast.testkit.server.Transactions.refused;
import static io.holdfast.testkit.server.Transactions.tcc;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admin.diagnosis.Diagnosis;
import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.auth.AccessToken;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Attributes.Label;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Transaction;
import io.holdfast.core.WorkflowStep;
import io.holdfast.dtm.format.DtmResult;
import io.holdfast.dtm.transaction.LateReports;
import io.holdfast.dtm.transaction.XaStepDelay;
import io.holdfast.engine.Coordinator.Overloaded;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.Participants;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestServer.Answer;
import io.holdfast.runtime.call.DtmWords;
import io.holdfast.testkit.server.Transactions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DtmWorkflowTest {

    private static final String SUCCESS = "{\"dtm_result\":\"SUCCESS\"}";
    private static final String INPUT = "\"custom_data\":\"{\\\"name\\\":\\\"order\\\",\\\"data\\\":\\\"NDI=\\\"}\"";

    private final TestServer server = TestServer.ready();

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void prepareBeginsAWorkflowThatNoTimeEnds() {
        knows(workflow(State.TRYING));

        Answer got = server.dtm("prepareWorkflow", prepare(INPUT));

        Command.Begin begin = server.coordinator.only(Command.Begin.class);
        assertThat(begin.mode()).isEqualTo(Mode.TCC);
        assertThat(begin.deadlineMillis()).isZero();
        assertThat(begin.kindTerms())
                .isEqualTo(new KindTerms.Workflow(new Callback("http://127.0.0.1:1/run", 10_000), ""));
        assertThat(got.status()).isEqualTo(200);
        assertThat(got.json().path("transaction").path("status").asText()).isEqualTo("prepared");
        assertThat(got.json().path("transaction").path("trans_type").asText()).isEqualTo("workflow");
        assertThat(got.json().path("progresses")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"'',10000", "'\"timeout_to_fail\":4,',4000", "'\"timeout_to_fail\":60,',10000",
            "'\"retry_interval\":40,',40000", "'\"retry_interval\":2,\"timeout_to_fail\":1,',2000"})
    void itsClientIsCalledAfterTheIntervalOfDtm(String options, long millis) {
        knows(workflow(State.TRYING));

        server.dtm("prepareWorkflow", prepare(options + INPUT));

        assertThat(server.coordinator.only(Command.Begin.class).kindTerms())
                .isEqualTo(new KindTerms.Workflow(new Callback("http://127.0.0.1:1/run", millis), ""));
    }

    /** Of two runs that ended a step in different ways, both go on with the first record. */
    @Test
    void aClientThatGoesOnGetsTheRecordedSteps() {
        knows(workflow(State.TRYING, step("01-action-succeed"), step("01-action-failed"), step("-action-succeed"),
                step("a-b-rollback-failed")));

        Answer got = server.dtm("prepareWorkflow", prepare(INPUT));

        assertThat(got.json().path("progresses")).extracting(row -> row.path("branch_id").asText() + " "
                + row.path("op").asText() + " " + row.path("status").asText() + " " + row.path("bin_data").asText())
                .containsExactly("01 action succeed c3RlcA==", " action succeed c3RlcA==",
                        "a-b rollback failed c3RlcA==");
        assertThat(server.get("/api/dtmsvr/query?gid=w1").json().path("branches"))
                .isEqualTo(got.json().path("progresses"));
    }

    @Test
    void anEndedWorkflowHasItsResult() {
        Attributes attributes = attributes(List.of(new Header("x-shop", "1"), new Header("holdfast-result", "NDI=")));
        knows(Transactions.with(Transactions.terms("w1", Mode.TCC, attributes), State.CONFIRMED, ""));

        Answer got = server.dtm("prepareWorkflow", prepare(INPUT));

        assertThat(got.json().path("transaction").path("status").asText()).isEqualTo("succeed");
        assertThat(got.json().path("transaction").path("result").asText()).isEqualTo("NDI=");
        assertThat(got.json().path("transaction").path("branch_headers").toString()).isEqualTo("{\"x-shop\":\"1\"}");
    }

    @Test
    void aStepIsABranchThatIsNeverCalled() {
        server.coordinator.knows(workflow(State.TRYING));
        server.coordinator.answers(changed(workflow(State.TRYING, step("01-action-succeed"))));

        assertThat(server.dtm("registerBranch", register("action", "succeed")).text()).isEqualTo(SUCCESS);

        assertThat(server.coordinator.only(Command.RecordStep.class))
                .isEqualTo(new Command.RecordStep("w1", new WorkflowStep("01", WorkflowStep.Phase.ACTION, true),
                        Payload.of("step".getBytes(StandardCharsets.UTF_8))));
    }

    @Test
    void gidOfAWorkflowWithAnotherInputIsRefused() {
        server.coordinator.runsCore();
        server.dtm("prepareWorkflow", prepare(INPUT));

        isReadable(server.dtm("prepareWorkflow", prepare(INPUT.replace("NDI=", "NDM="))), 409, "taken");
        isReadable(server.dtm("prepareWorkflow", prepare(INPUT.replace("order", "refund"))), 409, "taken");
        assertThat(server.dtm("prepareWorkflow", prepare(INPUT)).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"http://127.0.0.1:1/run,3432", "grpc://127.0.0.1:1/workflow.Workflow/Execute,0a023432"})
    void callbackCarriesNameAndInput(String url, String body) {
        List<Participants.Call> calls = new ArrayList<>();
        new DtmCallbacks((call, whenDone) -> calls.add(call))
                .call(new Participants.Call("w1", Mode.TCC, "00", Operation.TRY, url,
                        Payload.of(attributes(List.of()).customData().getBytes(StandardCharsets.UTF_8)), List.of(), 1,
                        "", Attributes.WORKFLOW, "1.1"), result -> {
                        });

        assertThat(DtmWords.operation(calls.getFirst().wire(), Operation.TRY)).isEqualTo("order");
        assertThat(HexFormat.of().formatHex(calls.getFirst().body().bytes())).isEqualTo(body);
    }

    @Test
    void aSecondEndOfAStepIsRefused() {
        server.coordinator.runsCore();
        server.dtm("prepareWorkflow", prepare(INPUT));
        server.dtm("registerBranch", register("action", "failed"));

        Answer otherStatus = server.dtm("registerBranch", register("action", "succeed"));
        Answer otherResult = server.dtm("registerBranch", register("action", "failed").replace("step", "other"));

        assertThat(otherStatus.status()).isEqualTo(500);
        assertThat(otherStatus.message()).isEqualTo(otherResult.message())
                .isEqualTo("branch 01-action of gid w1 is registered already, with other contents");
    }

    @ParameterizedTest
    @CsvSource({"try,succeed,op", "action,done,status", "'',succeed,op", "action,'',status"})
    void aStepHasWordsOfDtm(String op, String status, String field) {
        Answer got = server.dtm("registerBranch", register(op, status));

        assertThat(got.status()).isEqualTo(400);
        assertThat(got.message()).startsWith("field " + field + ": ").contains("allowed: ");
        assertThat(server.coordinator.commands()).isEmpty();
    }

    @Test
    void submitEndsItAndKeepsTheResultInTheSameCommand() {
        server.coordinator.knows(Transactions.with(
                Transactions.terms("w1", Mode.TCC, attributes(List.of(new Header("x-shop", "1")))), State.TRYING, ""));
        server.coordinator.answers(changed(workflow(State.CONFIRMED)));

        assertThat(server.dtm("submit", submit("succeed", "\"result\":\"NDI=\"")).text()).isEqualTo(SUCCESS);
        assertThat(server.dtm("submit", submit("failed", "\"rollback_reason\":\"no stock\"")).text())
                .isEqualTo(SUCCESS);

        Command.Resolve succeeded = (Command.Resolve) server.coordinator.commands().getFirst();
        assertThat(succeeded.decision()).isEqualTo(Decision.CONFIRM);
        assertThat(succeeded.result()).isEqualTo("NDI=");
        Command.Resolve failed = (Command.Resolve) server.coordinator.commands().getLast();
        assertThat(failed.decision()).isEqualTo(Decision.CANCEL);
        assertThat(failed.reason()).isEqualTo("no stock");
    }

    @Test
    void theSameEndAgainSucceedsAndAnotherIsRefused() {
        server.coordinator.knows(workflow(State.CONFIRMED));
        server.coordinator.answers(known(workflow(State.CONFIRMED)));
        assertThat(server.dtm("submit", submit("succeed", "\"result\":\"\"")).text()).isEqualTo(SUCCESS);

        server.coordinator.answers(refused(ErrorCode.DECISION_CONFLICT, workflow(State.CONFIRMED)));
        Answer other = server.dtm("submit", submit("failed", "\"result\":\"\""));

        assertThat(other.status()).isEqualTo(409);
        assertThat(other.message()).isEqualTo("current status 'succeed', cannot sumbmit. FAILURE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"req_extra\":{\"status\":\"weird\"}", "\"req_extra\":{}", "\"steps\":[]",
            "\"req_extra\":{\"status\":7}", "\"req_extra\":\"failed\""})
    void anEndThatIsNoneIsRefused(String end) {
        server.coordinator.knows(workflow(State.TRYING));

        Answer got = server.dtm("submit", "{\"gid\":\"w1\",\"trans_type\":\"workflow\"," + end + "}");

        assertThat(got.status()).isEqualTo(400);
        assertThat(got.message()).startsWith("field req_extra");
        assertThat(server.coordinator.commands()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"workflow", "tcc"})
    void onlyItsClientCanRollItBack(String transType) {
        server.coordinator.knows(workflow(State.TRYING));

        Answer got = server.dtm("abort", "{\"gid\":\"w1\",\"trans_type\":\"" + transType + "\"}");

        assertThat(got.status()).isEqualTo(409);
        assertThat(got.message())
                .isEqualTo("trans type: 'workflow' current status 'prepared', cannot abort. FAILURE");
        assertThat(server.coordinator.commands()).isEmpty();
    }

    /** The Go client takes an object for a workflow that may run, and crashes without a transaction. */
    @Test
    void everyRefusalOfPrepareSaysWhyInItsTransaction() {
        server.coordinator.answers(refused(ErrorCode.MODE_CONFLICT, tcc("w1", State.TRYING)));
        isReadable(server.dtm("prepareWorkflow", prepare(INPUT)), 409, "taken");
        server.coordinator.answers(refused(ErrorCode.OVERLOADED, null));
        isReadable(server.dtm("prepareWorkflow", prepare(INPUT)), 429, "said no");
        isReadable(server.dtm("prepareWorkflow", "{"), 400, "not valid JSON");
        isReadable(server.dtm("prepareWorkflow", prepare("\"custom_data\":\"\"")), 400, "custom_data");
        isReadable(server.dtm("prepareWorkflow", prepare(INPUT).replace("127.0.0.1:1", "10.0.0.1")), 400, "allow-list");
        isReadable(server.dtm("prepareWorkflow", "x".repeat(TestServer.MAX_REQUEST_BYTES + 1)), 413, "larger");
        isReadable(server.get("/api/dtmsvr/prepareWorkflow"), 405, "method");
        isReadable(server.dtm("prepareWorkflow", prepare(INPUT), "Origin", "http://elsewhere"), 403, "origin");
        knows(workflow(State.TRYING));
        server.coordinator.queriesFail(new Overloaded("too many wait"));
        isReadable(server.dtm("prepareWorkflow", prepare(INPUT)), 429, "too many wait");
        try (TestServer closed = TestServer.starting(new AccessToken("0123456789abcdef"));
                TestServer starting = TestServer.starting(null)) {
            isReadable(closed.dtm("prepareWorkflow", prepare(INPUT)), 401, "token");
            isReadable(starting.dtm("prepareWorkflow", prepare(INPUT)), 503, "still replaying its log");
        }
    }

    @Test
    void repeatedRecordStopsARunOnlyIfThereAreSeveral() {
        server.coordinator.runsCore();
        server.dtm("prepareWorkflow", prepare(INPUT));
        server.dtm("registerBranch", register("business", "succeed"));
        assertThat(server.dtm("registerBranch", register("business", "succeed")).status()).isEqualTo(200);

        server.dtm("prepareWorkflow", prepare(INPUT));

        assertThat(server.dtm("registerBranch", register("business", "succeed")).status()).isEqualTo(500);
    }

    @ParameterizedTest
    @CsvSource({"rollback,succeed,failed", "commit,failed,succeed"})
    void endMustAgreeWithTheRecordedPhaseTwo(String op, String refused, String accepted) {
        server.coordinator.runsCore();
        server.dtm("prepareWorkflow", prepare(INPUT));
        server.dtm("registerBranch", register(op, "succeed"));

        assertThat(server.dtm("submit", submit(refused, "\"result\":\"\"")).status()).isEqualTo(500);
        assertThat(server.dtm("submit", submit(accepted, "\"result\":\"\"")).status()).isEqualTo(200);
    }

    @Test
    void xaStepThatASecondRunRollsBackCannotSucceed() {
        server.coordinator.runsCore();
        server.dtm("prepareWorkflow", prepare(INPUT));
        server.dtm("registerBranch", register("business", "succeed"));

        assertThat(server.dtm("prepareWorkflow", prepare(INPUT)).json().path("progresses").findValuesAsText("status"))
                .containsExactly("succeed", "failed");

        assertThat(server.dtm("registerBranch", register("action", "succeed")).status()).isEqualTo(500);
    }

    @ParameterizedTest
    @CsvSource({"0003efbfbd,500", "52656eefbfbd0a,500", "0003,200"})
    void corruptedBinaryResultIsNeverReplayed(String result, int status) {
        server.coordinator.answers(known(workflow(State.TRYING)));
        server.coordinator.knows(new TransactionView(workflow(State.TRYING, step("01-action-succeed")), List.of(),
                List.of(HexFormat.of().parseHex(result)), 0));

        assertThat(server.dtm("prepareWorkflow", prepare(INPUT)).status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"CANCELLED,01-action-failed,true", "TRYING,01-action-failed,true", "CANCELLED,02-action-failed,true",
            "CONFIRMED,01-action-succeed,false", "TRYING,02-action-succeed,false"})
    void lateStepOutsideTheOutcomeNeedsReconciliation(State state, String recorded, boolean expected) {
        assertThat(LateReports.contradicts(new WorkflowStep("01", WorkflowStep.Phase.ACTION, true),
                workflow(state, step(recorded)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"FAILURE,succeed,500", "ONGOING,succeed,500", "SUCCESS,succeed,200", "FAILURE,failed,200"})
    void rejectionWithStatus200NeverEndsAsASuccess(String word, String outcome, int status) {
        server.coordinator.answers(changed(workflow(State.CONFIRMED)));
        server.coordinator.knows(new TransactionView(workflow(State.TRYING, step("01-action-succeed")), List.of(),
                List.of(("{\"dtm_result\": \"" + word + "\"}").getBytes(StandardCharsets.UTF_8)), 0));

        assertThat(server.dtm("submit",
                "{\"gid\":\"w1\",\"trans_type\":\"workflow\",\"req_extra\":{\"status\":\"" + outcome + "\"}}").status())
                .isEqualTo(status);
    }

    @Test
    void diagnosisNamesContradictingRuns() {
        Transaction both = workflow(State.TRYING, step("01-commit-succeed"), step("02-rollback-succeed"));

        assertThat(Diagnosis.ofListed(both, List.of()).whyStuck()).contains("both a commit and a rollback");
    }

    @Test
    void workflowThatCommittedAnInterruptedXaStepCannotSucceed() {
        server.coordinator.runsCore();
        server.dtm("prepareWorkflow", prepare(INPUT));
        server.dtm("registerBranch", register("business", "succeed"));
        server.dtm("prepareWorkflow", prepare(INPUT));
        server.dtm("registerBranch", register("commit", "succeed"));

        assertThat(server.dtm("submit", submit("succeed", "\"result\":\"\"")).message()).contains("manual review");
    }

    @ParameterizedTest
    @CsvSource({"60000,01-business-succeed,false", "60000,01-action-succeed,true", "0,01-business-succeed,true"})
    void onlyXaStepsWaitForTheirSessionToEnd(long millis, String recorded, boolean immediate) {
        XaStepDelay delay = new XaStepDelay(millis);
        Transaction workflow = workflow(State.TRYING, step(recorded));

        assertThat(
                delay.afterRecord(new WorkflowStep("01", WorkflowStep.Phase.ACTION, true), changed(workflow)).isDone())
                .isEqualTo(immediate);
        assertThat(delay.afterResume(new DtmResult.Progress(new TransactionView(workflow, List.of(), List.of(), 0)),
                CompletableFuture::new).isDone()).isEqualTo(immediate);
    }

    @Test
    void resumedRunLearnsOfAnXaStepThatWasRecordedDuringItsDelay() {
        DtmResult before = new DtmResult.Progress(
                new TransactionView(workflow(State.TRYING, step("01-business-succeed")), List.of(), List.of(), 0));
        DtmResult after = new DtmResult.Progress(
                new TransactionView(workflow(State.TRYING, step("01-business-succeed"), step("02-business-succeed")),
                        List.of(), List.of(), 0));

        assertThat(new XaStepDelay(1).afterResume(before, () -> CompletableFuture.completedFuture(after)).join())
                .isSameAs(after);
    }

    @Test
    void lateRunCannotPrepareAnXaStepThatHasEnded() {
        server.coordinator.runsCore();
        server.dtm("prepareWorkflow", prepare(INPUT));
        server.dtm("registerBranch", register("action", "failed"));

        assertThat(server.dtm("registerBranch", register("business", "succeed")).status()).isEqualTo(500);
    }

    private static void isReadable(Answer got, int status, String why) {
        assertThat(got.status()).as(got.text()).isEqualTo(status);
        assertThat(got.json().path("transaction").isTextual()).as(got.text()).isTrue();
        assertThat(got.json().path("transaction").asText()).isEqualTo(got.message()).contains(why);
    }

    private void knows(Transaction workflow) {
        server.coordinator.answers(known(workflow));
        server.coordinator.knows(new TransactionView(workflow, List.of(),
                workflow.branches().stream().map(branch -> "step".getBytes(StandardCharsets.UTF_8)).toList(), 0));
    }

    static Attributes attributes(List<Header> headers) {
        return new Attributes(Attributes.WORKFLOW, "", "", "{\"name\":\"order\",\"data\":\"NDI=\"}", headers, false,
                List.of(new Label("query_prepared", "http://127.0.0.1:1/run"),
                        new Label("check_after_millis", "10000")));
    }

    static Transaction workflow(State state, Branch... steps) {
        return Transactions.with(Transactions.terms("w1", Mode.TCC, attributes(List.of())), state, "", steps);
    }

    private static Branch step(String id) {
        return Transactions.branch(id, Progress.IDLE, Progress.IDLE);
    }

    private static String prepare(String more) {
        return """
                {"gid":"w1","trans_type":"workflow","protocol":"http","query_prepared":"http://127.0.0.1:1/run","""
                + more
                + "}";
    }

    private static String register(String op, String status) {
        return "{\"gid\":\"w1\",\"trans_type\":\"workflow\",\"branch_id\":\"01\",\"data\":\"step\",\"op\":\"" + op
                + "\",\"status\":\"" + status + "\"}";
    }

    private static String submit(String status, String more) {
        return "{\"gid\":\"w1\",\"trans_type\":\"workflow\",\"req_extra\":{\"status\":\"" + status + "\"," + more
                + "}}";
    }
}
