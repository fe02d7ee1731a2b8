package io.holdfast.admin.diagnosis;

import static io.holdfast.node.testing.SeataCommands.DATABASE;
import static io.holdfast.node.testing.SeataCommands.FOREIGN_WRITE;
import static io.holdfast.node.testing.SeataCommands.at;
import static io.holdfast.node.testing.SeataCommands.begin;
import static io.holdfast.node.testing.SeataCommands.beginMachine;
import static io.holdfast.node.testing.SeataCommands.incident;
import static io.holdfast.node.testing.SeataCommands.xa;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.api.Decision;
import io.holdfast.api.Operation;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Command;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.Core;
import io.holdfast.core.Payload;
import io.holdfast.core.RecoveryDirection;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.TransactionType;
import io.holdfast.node.testing.TestServer;
import io.holdfast.rpc.v1.BranchView;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.GetRequest;
import io.holdfast.rpc.v1.Kind;
import io.holdfast.rpc.v1.ListRequest;
import io.holdfast.seata.translation.Incident;
import io.holdfast.seata.translation.XaVote;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** How the interfaces explain the transactions of Seata's clients. */
class ResourceViewsTest {

    private static final Command ROLL_BACK = new Command.Conclude("g", Decision.CANCEL);
    private static final PendingCall NO_CLIENT = new PendingCall(0, "cancel", 3, "no Seata client is connected", 1,
            200_000, false);

    @AutoClose
    private final TestServer server = TestServer.ready();
    private final Core core = server.coordinator.runsCore();

    @Test
    void blockedRollbackWaitsForAnOperatorAndKeepsItsLocks() {
        blockRollback();
        JsonNode json = show();

        assertThat(json.path("blocked").asBoolean()).isTrue();
        assertThat(json.path("waitReason").asText()).isEqualTo("blocked");
        assertThat(json.path("waitBranchId").asText()).isEqualTo("2");
        assertThat(json.path("whyStuck").asText()).contains("AT rollback of branch 2", DATABASE, FOREIGN_WRITE);
        assertThat(json.path("ifNothingIsDone").asText()).contains("not retried", "stay locked");
        assertThat(json.path("branches").findValuesAsText("stateText"))
                .containsExactly("AT rollback is waiting for newer branches", "AT rollback is blocked");
        assertThat(types(json, "/consequences/retry")).containsExactly("retries_blocked_rollback");
        assertThat(types(json, "/consequences/cancel")).containsExactly("not_cancellable");
        assertThat(types(json, "/consequences/pause")).contains("keeps_locks");
        assertThat(types(json, "/consequences/settle")).contains("releases_locks", "changed_rows", "not_undone",
                "instances_continue");
        assertThat(json.at("/consequences/settle").toString()).contains("only where the row equals its after image",
                "delete their records in undo_log");

        apply(new Command.Operate("g", OperatorAction.PAUSE, "ann", "repairing"));
        assertThat(types(show(), "/consequences/resume")).containsExactly("stays_blocked");
    }

    @Test
    void settledRollbackHoldsNothingAndNamesTheRemainingRepair() {
        blockRollback();
        apply(new Command.Operate("g", OperatorAction.SETTLE, "ann", "repaired"));
        JsonNode json = show();

        assertThat(core.locks(0).lockedRows()).isZero();
        assertThat(json.path("held")).isEmpty();
        assertThat(json.has("blocked")).isFalse();
        assertThat(types(json, "/remainingWork")).containsExactlyInAnyOrder("not_undone", "changed_rows",
                "instances_continue");
    }

    @Test
    void repairIsDescribedOnlyAfterTheDecisionAndNeedsAPause() {
        apply(begin("g"), at("g", "1", "stock:1"));
        assertThat(types(show(), "/consequences/settle")).contains("cancel_first").doesNotContain("not_undone",
                "all_or_nothing");

        apply(ROLL_BACK);
        assertThat(types(show(), "/consequences/settle")).contains("pause_first", "not_undone")
                .doesNotContain("cancel_first");

        apply(new Command.Operate("g", OperatorAction.PAUSE, "ann", "repairing"));
        assertThat(types(show(), "/consequences/settle")).contains("not_undone").doesNotContain("pause_first");
    }

    @Test
    void blockedXaCommitReportsLostWrites() {
        apply(begin("g"), xa("g", "1"), xa("g", "2"),
                new Command.Report("g", "2", Command.PhaseOne.READ_ONLY, Payload.EMPTY),
                new Command.Conclude("g", Decision.CONFIRM),
                new Command.Answered("g", 0, Operation.CONFIRM, false, false, "no such prepared transaction"));
        JsonNode json = show();

        assertThat(json.path("whyStuck").asText()).contains("XA commit of branch 1", "apply any lost writes");
        assertThat(json.path("ifNothingIsDone").asText()).doesNotContain("stay locked");
        assertThat(json.at("/branches/1/stateText").asText()).startsWith("read-only");
        assertThat(json.path("held")).hasSize(1);
        assertThat(types(json, "/consequences/retry")).containsExactly("retries_blocked_commit");
        assertThat(types(json, "/consequences/settle")).contains("writes_lost", "xa_locks").doesNotContain("applied");
    }

    @Test
    void xaBranchThatItsApplicationRolledBackIsNotShownAsCommitted() {
        apply(begin("g"), xa("g", "1"), xa("g", "2"),
                new Command.Report("g", "1", Command.PhaseOne.UNCHANGED, XaVote.ROLLED_BACK.payload()),
                new Command.Conclude("g", Decision.CONFIRM),
                new Command.Answered("g", 0, Operation.CONFIRM, true, true, ""));

        assertThat(show().at("/branches/0/stateText").asText()).isEqualTo("rolled back by its application");
    }

    @Test
    void rollbackWithoutAClientCanBeFoundByItsTarget() {
        Transaction pending = apply(begin("g"), at("g", "1", "stock:1"), ROLL_BACK);
        knows(pending, NO_CLIENT);
        JsonNode json = show();

        assertThat(json.path("whyStuck").asText()).contains("AT rollback of branch 1", "no Seata client");
        assertThat(json.path("ifNothingIsDone").asText()).startsWith("AT rollback is called again");
        assertThat(server.get("/api/v1/transactions?target=" + json.path("target").asText()).json()
                .findValuesAsText("gid")).containsExactly("g");
    }

    @Test
    void incidentIsNotDescribedAsARollback() {
        knows(apply(incident("g", new Incident("FAILED_AT_BRANCH"))), NO_CLIENT);
        JsonNode json = show();

        assertThat(json.path("incident").asBoolean()).isTrue();
        assertThat(json.path("stateText").asText()).startsWith("an incident of");
        assertThat(json.path("whyStuck").asText()).contains("a transaction has committed").doesNotContain("Cancel");
        assertThat(json.path("ifNothingIsDone").asText()).startsWith("Nothing is repaired");
        assertThat(types(json, "/consequences/settle")).contains("incident_not_repaired")
                .doesNotContain("check_then_reverse");
    }

    @Test
    void undecidedTransactionMentionsNeitherTryNorHeartbeats() {
        apply(begin("holder"), at("holder", "9", "stock:2"), begin("g"), at("g", "1", "stock:1"),
                at("g", "2", "stock:2"));
        JsonNode json = show();

        assertThat(json.path("whyStuck").asText()).endsWith("1 branch is waiting for row locks.");
        assertThat(json.path("ifNothingIsDone").asText()).endsWith("rolls back every branch.");
        assertThat(json.at("/branches/0/stateText").asText()).isEqualTo("registered; holds 1 row lock");
        assertThat(json.toString()).doesNotContain("Try", "heartbeat");
    }

    @Test
    void stateMachineIsRecoveredByItsApplicationAndNeverRolledBack() {
        apply(beginMachine("g"), at("g", "1", "stock:1"));
        assertThat(show().path("whyStuck").asText()).contains("end of its state machine");
        assertThat(types(show(), "/consequences/retry")).containsExactly("calls_now");
        assertThat(types(show(), "/consequences/settle")).contains("never_recovered", "update_fences")
                .doesNotContain("ask_owner");

        apply(new Command.Recover("g", RecoveryDirection.BACKWARD));
        assertThat(show().path("ifNothingIsDone").asText()).contains("to compensate the state machine");

        apply(Command.Resolve.cancel("g", TransactionKind.SAGA, "its state machine was compensated"));
        assertThat(show().at("/branches/0/stateText").asText()).startsWith("Undo log cleanup is pending");

        apply(new Command.Answered("g", 0, Operation.CANCEL, true, false, ""));
        assertThat(show().path("stateText").asText()).contains("failed or was compensated");
        assertThat(show().toString()).doesNotContain("rolled back");
    }

    @Test
    void overviewGroupsBlockedTransactionsAndDtmDoesNotRetryThem() {
        knows(blockRollback(), NO_CLIENT);

        assertThat(server.get("/api/v1/overview").json().at("/causes/0").toString())
                .contains("\"waitsFor\":\"repair\"", FOREIGN_WRITE).doesNotContain("target");
        assertThat(server.get("/api/dtmsvr/resetCronTime").json().path("succeed_count").asInt(-1)).isZero();
        assertThat(server.get("/api/dtmsvr/all").json().findValuesAsText("status")).containsExactly("aborting");
        assertThat(server.get("/api/dtmsvr/query?gid=g").json().findValuesAsText("status")).contains("aborting",
                "failed");
    }

    @Test
    void grpcExplainsABlockedRollback() {
        blockRollback();
        URI uri = URI.create(server.server.url());
        ManagedChannel channel = NettyChannelBuilder.forAddress(uri.getHost(), uri.getPort()).usePlaintext().build();
        try {
            var view = CoordinatorGrpc.newBlockingStub(channel).get(GetRequest.newBuilder().setGid("g").build());

            assertThat(view.getSummary().getLastError()).isEqualTo(FOREIGN_WRITE);
            assertThat(view.getBranches(1).getStateText()).isEqualTo("AT rollback is blocked");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void grpcNamesAndFiltersTheTypesOfBranches() {
        knows(apply(begin("g"), xa("g", "1"), at("g", "2", "stock:1")), NO_CLIENT);
        URI uri = URI.create(server.server.url());
        ManagedChannel channel = NettyChannelBuilder.forAddress(uri.getHost(), uri.getPort()).usePlaintext().build();
        try {
            var grpc = CoordinatorGrpc.newBlockingStub(channel);
            var view = grpc.get(GetRequest.newBuilder().setGid("g").build());
            var page = grpc.list(ListRequest.newBuilder().setType("xa").build());

            assertThat(view.getSummary().getKind()).isEqualTo(Kind.KIND_TCC);
            assertThat(view.getSummary().getTypesList()).containsExactly("at", "xa")
                    .isEqualTo(page.getTransactions(0).getTypesList());
            assertThat(view.getBranchesList()).extracting(BranchView::getResourceType).containsExactly("xa", "at");
            assertThat(server.coordinator.listQueries().getLast().type()).isEqualTo(TransactionType.XA);
            assertThatThrownBy(() -> grpc.list(ListRequest.newBuilder().setType("2pc").build()))
                    .hasMessageContaining("at, tcc, xa");
        } finally {
            channel.shutdownNow();
        }
    }

    private Transaction blockRollback() {
        return apply(begin("g"), at("g", "1", "stock:1"), at("g", "2", "stock:2"), ROLL_BACK,
                new Command.Answered("g", 1, Operation.CANCEL, false, false, FOREIGN_WRITE));
    }

    private Transaction apply(Command... commands) {
        Transaction last = null;
        for (Command command : commands) {
            last = ((Reply.Done) server.coordinator.step(core, command)).transaction();
        }
        return Objects.requireNonNull(last);
    }

    private void knows(Transaction transaction, PendingCall call) {
        server.coordinator.knows(new TransactionView(transaction, List.of(call), List.of(), 0));
        server.coordinator.lists(new Page(List.of(transaction), "", List.of(List.of(call)), List.of(0L)));
    }

    private JsonNode show() {
        TestServer.Answer answer = server.get("/api/v1/transactions/g");
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        return answer.json();
    }

    private static List<String> types(JsonNode transaction, String notices) {
        return transaction.at(notices).findValuesAsText("type");
    }
}
