package io.holdfast.admin.diagnosis;

import static io.holdfast.testkit.server.Transactions.ofKind;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.admin.command.BatchCommand;
import io.holdfast.admin.search.CallFilter;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.Callback;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.node.testing.TestServer;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.GetRequest;
import io.holdfast.rpc.v1.Kind;
import io.holdfast.rpc.v1.ListRequest;
import io.holdfast.testkit.server.Transactions;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How REST and gRPC show and explain each kind of transaction. */
class KindViewsTest {

    private static final Callback CALLBACK = new Callback("http://127.0.0.1:1/owner", 1_000);
    private static final KindTerms MESSAGE = new KindTerms.Message(CALLBACK, 0, 0, 0);
    private static final PendingCall FAILING = new PendingCall(-1, "action", 3, "status 500", 1, 4_000, false);
    private static final GetRequest GET = GetRequest.newBuilder().setGid("g1").build();

    private final TestServer server = TestServer.ready();
    private final URI uri = URI.create(server.server.url());
    private final ManagedChannel channel = NettyChannelBuilder.forAddress(uri.getHost(), uri.getPort()).usePlaintext()
            .build();
    private final CoordinatorGrpc.CoordinatorBlockingStub grpc = CoordinatorGrpc.newBlockingStub(channel);

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
    }

    @Test
    void preparedMessageShowsItsCallbackAndHoldsNothing() {
        JsonNode json = show(ofKind(MESSAGE, State.TRYING, idle("01")), FAILING);

        assertThat(json.path("kind").asText()).isEqualTo("message");
        assertThat(json.path("whyStuck").asText()).contains("sender", "127.0.0.1:1", "3 attempts", "status 500");
        assertThat(json.path("ifNothingIsDone").asText()).contains("back in 4 s", "no deadline");
        assertThat(json.path("held")).isEmpty();
        assertThat(json.toString()).doesNotContain("Try");
        assertThat(json.path("callback").toString()).contains(CALLBACK.url(), "status 500", "nextAttemptAt");
        assertThat(grpc.get(GET).getCallback().getAttempts()).isEqualTo(3);
        assertThat(grpc.get(GET).getSummary().getLastError()).isEqualTo("status 500");
    }

    @Test
    void withoutACallbackAddressAMessageIsSentAndAWorkflowWaits() {
        Callback none = new Callback("", 1_000);

        assertThat(show(ofKind(new KindTerms.Message(none, 0, 0, 0), State.TRYING)).toString())
                .contains("no callback address", "submits the message");
        assertThat(show(ofKind(new KindTerms.Workflow(none, ""), State.TRYING)).toString())
                .contains("until its client runs it again");
    }

    @Test
    void callbackOfADecidedMessageIsNotMistakenForABranch() {
        assertThat(show(ofKind(MESSAGE, State.CONFIRMING, pending("01")), FAILING).path("target").asText())
                .isEqualTo("127.0.0.1");
    }

    @Test
    void delayedMessageShowsItsDueTimeAndOrder() {
        JsonNode json = show(
                ofKind(new KindTerms.Message(CALLBACK, 0, 0, Transactions.CREATED_MILLIS), State.CONFIRMING,
                        pending("01"), idle("02")),
                new PendingCall(0, "confirm", 0, "", -1, 9_000, false));

        assertThat(json.path("dueAt").asText()).isEqualTo(Transactions.CREATED);
        assertThat(json.path("whyStuck").asText()).isEqualTo("The message is delayed; delivery starts in 9 s.");
        assertThat(json.path("ifNothingIsDone").asText()).startsWith("The action is called in 9 s");
        assertThat(json.at("/branches/1/stateText").asText()).isEqualTo("waiting for earlier steps");
        assertThat(grpc.get(GET).getDueUnixMillis()).isEqualTo(Transactions.CREATED_MILLIS);
    }

    @Test
    void workflowShowsTheOutcomeOfEachStep() {
        JsonNode json = show(ofKind(new KindTerms.Workflow(CALLBACK, ""), State.TRYING, idle("01-action-succeed"),
                idle("02-action-failed"), idle("02-rollback-succeed")), FAILING);

        assertThat(json.path("branches").findValuesAsText("stateText")).containsExactly("action succeeded",
                "action failed", "rollback succeeded");
        assertThat(json.findValuesAsText("succeeded")).containsExactly("true", "false", "true");
        assertThat(json.path("held")).extracting(JsonNode::asText).containsExactly("01-action-succeed");
        assertThat(grpc.get(GET).getBranches(2).getStep().getPhase()).isEqualTo("rollback");
    }

    @Test
    void resultStoredByEarlierRulesIsNotShownAsAHeader() {
        Attributes stored = new Attributes(Attributes.WORKFLOW, "", "", "",
                List.of(new Attributes.Header("holdfast-result", "NDI=")), false, List.of());

        JsonNode json = show(Transactions.with(Transactions.terms("g1", Mode.TCC, stored), State.CONFIRMED, ""));

        assertThat(json.path("result").asText()).isEqualTo("NDI=").isEqualTo(grpc.get(GET).getResult());
        assertThat(json.has("headers")).isFalse();
        assertThat(grpc.get(GET).getHeadersMap()).isEmpty();
    }

    @Test
    void xaIsExplainedInDatabaseTerms() {
        assertThat(show(ofKind(KindTerms.XA, State.TRYING, idle("01"))).toString()).contains("database locks")
                .doesNotContain("Try");
        assertThat(show(ofKind(KindTerms.XA, State.CONFIRMING, pending("01"))).toString())
                .contains("XA commit is pending");
    }

    @Test
    void listsFilterByKind() {
        server.coordinator.lists(new Page(List.of(ofKind(KindTerms.XA, State.TRYING)), ""));

        assertThat(server.get("/api/v1/transactions?kind=xa").json().findValuesAsText("kind")).containsExactly("xa");
        assertThat(grpc.list(ListRequest.newBuilder().setKind(Kind.KIND_XA).build()).getTransactions(0).getKind())
                .isEqualTo(Kind.KIND_XA);
        assertThat(server.coordinator.listQueries()).extracting(ListQuery::kind).containsOnly(TransactionKind.XA);
        assertThat(server.get("/api/v1/transactions?kind=msg").status()).isEqualTo(400);
    }

    @Test
    void targetFilterMatchesACallbackUntilTheDecision() {
        BatchCommand.Filter filter = new BatchCommand.Filter(List.of(), null, 0, 0, null, null,
                new CallFilter("127.0.0.1:1", "", ""), null, null, null, null);

        assertThat(filter.matches(ofKind(MESSAGE, State.TRYING, idle("01")), List.of())).isTrue();
        assertThat(filter.matches(ofKind(MESSAGE, State.CONFIRMING, pending("01")), List.of())).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"branch:holdfast-commit@db1,KIND_MESSAGE,0", "branch:holdfast-commit,KIND_MESSAGE,0",
            "branch:stock,KIND_SAGA,1"})
    void sagaThatStartsWithTheCommitCheckIsAMessage(String address, Kind kind, int held) {
        server.coordinator.runsCore();
        BeginRequest begin = BeginRequest.newBuilder().setGid("g1").setMode(io.holdfast.rpc.v1.Mode.MODE_SAGA)
                .addBranches(io.holdfast.rpc.v1.Branch.newBuilder().setBranchId("commit").setForwardUrl(address))
                .build();

        assertThat(grpc.begin(begin).getKind()).isEqualTo(kind);
        assertThat(grpc.get(GET).getHeldCount()).isEqualTo(held);
    }

    private JsonNode show(Transaction transaction, PendingCall... calls) {
        server.coordinator.knows(new TransactionView(transaction, List.of(calls), List.of(), 0));
        return server.get("/api/v1/transactions/g1").json();
    }

    private static Branch idle(String id) {
        return Transactions.branch(id, Progress.IDLE, Progress.IDLE);
    }

    private static Branch pending(String id) {
        return Transactions.branch(id, Progress.OWED, Progress.IDLE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"target", "errorContains", "from", "to"})
    void emptyFilterDoesNotSelectEverything(String name) {
        assertThat(server.post("/api/v1/operator/pause",
                "{\"dryRun\":false,\"filter\":{\"mode\":\"tcc\",\"" + name + "\":\"\"}}", "content-type",
                "application/json").message()).contains("filter." + name + " is empty");
    }
}
