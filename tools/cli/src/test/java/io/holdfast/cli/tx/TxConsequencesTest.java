package io.holdfast.cli.tx;

import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admin.notice.Notice;
import io.holdfast.engine.Participants.Result;
import io.holdfast.node.config.ConfigLoader;
import io.holdfast.node.config.Setting;
import io.holdfast.node.engine.Nodes;
import io.holdfast.node.engine.RunningEngine;
import io.holdfast.node.testing.TestServer;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares the statements about commands with the behavior of a real engine. */
@Tag("extended")
@Timeout(120)
class TxConsequencesTest {

    private RunningEngine engine;
    private TestServer server;
    private TxRun tx;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        engine = Nodes.start(ConfigLoader.load(null, Map.of(Setting.DATA, List.of(data.toString()))),
                (call, whenDone) -> {
                    if (call.url().endsWith("reject")) {
                        whenDone.accept(new Result.Failure("no"));
                    } else if (call.url().endsWith("hang")) {
                        whenDone.accept(new Result.Ongoing("", 3_600_000));
                    } else {
                        whenDone.accept(new Result.Success(false));
                    }
                });
        server = TestServer.starting(null);
        server.server.serve(engine.coordinator(), registry -> {
        });
        tx = new TxRun("--server", server.server.url());
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
        engine.close();
    }

    @Test
    void cancelThatLeavesWorkInEffectMustBeForced() {
        saga("pivot", "", "debit ok ok", "credit ok -", "mail hang ok");
        saga("workflow", "", "run branch:hang branch:hang");
        saga("safe", "", "debit hang ok");
        await("pivot", "/branches/2/forward/progress", "owed");
        assertThat(run(1, "cancel pivot --reason r")).contains("no compensation", "credit", "--force");
        assertThat(run(1, "cancel --gid workflow --reason r --yes")).contains("no undo");
        run(2, "cancel --state running --reason r --yes --force");
        assertThat(run(0, "cancel --state running --reason r --yes")).contains("separately: pivot, workflow.",
                "for 1 of them");
        run(0, "cancel pivot --reason r --force");
        await("pivot", "/state", "CANCELLED");
        assertThat(run(0, "show pivot")).contains("1 branch could not be reversed", "stays in effect: credit.")
                .doesNotContain("No action is required").doesNotContainPattern("credit +compensated");
    }

    @Test
    void idThatNamesTwoTransactionsIsRefused() {
        saga("5001", "", "debit hang ok");
        saga("other", "\"businessKey\":\"5001\",", "debit hang ok");
        assertThat(run(1, "cancel 5001 --reason r --yes")).contains("business key of transaction other", "--gid");
        assertThat(run(0, "show 5001")).contains("business key of transaction other", "running");
        run(0, "cancel --gid 5001 --reason r --yes");
        await("5001", "/state", "CANCELLED");
    }

    @Test
    void batchSettlePrintsTheFinalRepairInstructions() {
        saga("order", "", "debit ok ok", "credit hang ok");
        await("order", "/branches/1/forward/progress", "owed");
        assertThat(run(0, "settle --state running --reason r --confirm-count 1"))
                .containsPattern("Final state: .*apply them again: debit");
    }

    @Test
    void refundIsProtectedAndShownWithItsParent() {
        String derived = "b-" + "0".repeat(32) + "-compensate-1";
        saga("order", "", "pay reject ok");
        saga("refund", "\"labels\":{\"holdfast.parent\":\"order\"},", "credit hang ok");
        saga("listener", "\"labels\":{\"holdfast.after-commit\":\"true\"},", "credit hang ok");
        saga(derived, "", "credit hang ok");
        await("order", "/state", "CANCELLED");
        for (String gid : List.of("refund", "listener", derived)) {
            assertThat(run(1, "cancel --reason r " + gid)).contains("as its refund");
        }
        assertThat(run(0, "show order")).contains("refund: running").doesNotContain("No action is required");
    }

    @Test
    void rejectedJavaMessageLeavesItsSenderCommitted() {
        saga("message", "", "commit branch:holdfast-commit branch:holdfast-commit", "credit reject ok");
        await("message", "/needsAttention", "true");
        assertThat(run(0, "list --needs-attention")).contains("message");
        assertThat(run(0, "overview")).contains("repair");
        assertThat(run(0, "show message")).contains("branch credit rejected the message", "tx settle")
                .containsPattern("commit +the sender committed").doesNotContain("tx retry");
        run(0, "settle message --reason refunded --confirm message");
        assertThat(run(0, "show message")).contains("send again only the missing ones")
                .doesNotContain("No action is required", "were rolled back", "Attention");
    }

    @Test
    void sagaThatFollowsACommitEndsAndIsCancelledLikeAnyOther() {
        String marked = "\"labels\":{\"holdfast.saga\":\"true\"},";
        String check = "commit branch:holdfast-commit branch:holdfast-commit";
        saga("rejected", marked, check, "credit reject ok");
        saga("waiting", marked, check, "credit hang ok");
        saga("unchecked", marked, "commit branch:holdfast-commit@hang branch:holdfast-commit@hang", "credit ok ok");
        await("rejected", "/state", "CANCELLED");
        await("waiting", "/branches/1/forward/progress", "owed");
        assertThat(run(0, "show rejected")).contains("(saga)").doesNotContain("message");
        run(0, "cancel waiting --reason r");
        await("waiting", "/state", "CANCELLED");
        assertThat(run(1, "cancel unchecked --reason r")).contains("--force");
    }

    @Test
    void settleClassifiesEveryBranch() {
        saga("forward", "", "debit ok ok", "risk hang ok", "credit ok ok");
        saga("back", "", "credit ok ok", "debit reject hang");
        await("forward", "/branches/1/forward/progress", "owed");
        await("back", "/state", "COMPENSATING");
        assertThat(run(0, "settle forward --reason r --dry-run")).contains("do not apply them again: debit.",
                "before you apply or reverse them: risk.", "not started: credit.", "deletes the payloads");
        run(0, "settle back --reason ticket --confirm back");
        assertThat(run(0, "show back")).contains("reverse them yourself: credit.")
                .containsPattern("Do not reverse them.*: debit")
                .containsPattern("Settled because +ticket").doesNotContainPattern("Decision.*ticket");
    }

    @Test
    void batchWarnsAndKeepsAnEarlierPause() {
        saga("one", "", "a hang ok");
        saga("two", "\"policy\":{\"retryLimit\":2},", "a hang ok");
        run(0, "pause one --reason keep");
        assertThat(run(0, "show two")).contains("after 3 failed attempts");
        assertThat(run(0, "retry --state running --dry-run")).contains("cancels the Saga: two.");
        for (JsonNode cause : server.get("/api/v1/overview").json().path("causes")) {
            run(0, "list --total --cause " + cause.path("id").asText());
            assertThat(tx.out().strip()).isEqualTo("1");
            assertThat(run(0, "retry --dry-run --cause " + cause.path("id").asText() + " --target "
                    + cause.path("target").asText())).contains("belong to other overview rows");
        }
        run(0, "pause --state running --reason other --yes");
        assertThat(server.get("/api/v1/transactions").json().findValuesAsText("pausedReason")).containsExactly("keep",
                "other");
    }

    @Test
    void searchesNameTheirLimits() {
        saga("done", "", "a branch:stock branch:stock");
        await("done", "/state", "CONFIRMED");
        assertThat(run(0, "list --participant branch:stock")).contains("done");
        assertThat(run(0, "list --all --target branch:stock")).contains("Finished transactions are omitted");
        assertThat(run(0, "list --text locked")).contains("discarded by a pause");
        assertThat(run(0, "list --type workflow")).contains("Java workflow");
    }

    @Test
    void commandsThatCanLeadToCancellationNameItsRisks() {
        saga("timed", "\"deadlineMillis\":3600000,\"labels\":{\"holdfast.parent\":\"order\"},", "credit ok -",
                "mail hang ok");
        saga("limited", "\"policy\":{\"retryLimit\":2},", "run branch:hang branch:hang", "pay ok -");
        await("timed", "/branches/1/forward/progress", "owed");
        assertThat(run(0, "pause --state running --dry-run")).contains("expires: timed.", "in effect: timed (credit).",
                "as its refund", "child transactions.").doesNotContain("limited (pay)");
        assertThat(run(0, "pause timed")).contains("deadline still applies", "in effect: credit.", "is not paused");
        assertThat(run(0, "retry limited --wait 0")).contains("in effect: pay.", "without an undo");
        run(0, "pause limited");
        assertThat(run(0, "resume limited --wait 0")).contains("in effect: pay.");
        run(0, "cancel timed --reason r --force --wait 0");
        assertThat(run(0, "resume --paused --yes")).contains("resuming calls its", "in effect: timed (credit).");
    }

    @Test
    void batchActsOnlyOnTheConfirmedTransactions() {
        saga("listed", "", "a hang ok");
        for (String command : List.of("retry", "pause", "resume")) {
            run(0, "pause listed --reason old");
            tx.types("yes").meanwhile(() -> {
                saga(command, "", "a hang ok");
                server.post("/api/v1/transactions/" + command + "/operator/pause", "{\"actor\":\"a\"}");
            });
            run(0, command + " --paused --reason new");
            assertThat(server.get("/api/v1/transactions/" + command).json().path("audit")).hasSize(1);
            assertThat(server.get("/api/v1/transactions/listed").json().path("pausedReason").asText())
                    .isEqualTo(Map.of("retry", "old", "pause", "new", "resume", "").get(command));
        }
    }

    @Test
    void emptyResultsAreExplained() {
        saga("stuck", "", "a hang ok");
        JsonNode cause = server.get("/api/v1/overview").json().at("/causes/0");
        String target = cause.path("target").asText();
        String host = target.substring(0, target.lastIndexOf(':'));
        run(0, "pause stuck");
        for (String command : List.of("list", "retry --yes")) {
            assertThat(run(0, command + " --cause " + cause.path("id").asText())).contains("may still be unfinished");
            assertThat(run(0, command + " --error-contains Locked")).contains("can miss", "case-sensitive");
            assertThat(run(0, command + " --target other:1")).contains("as it is spelled");
        }
        assertThat(run(0, "list --target " + host)).contains("full target", target);
        assertThat(run(0, "list --participant " + host)).contains("stuck");
        for (String filter : List.of("label=a=B", "parent=Stuck", "businessKey=k", "tenant=acm", "participant=stoc")) {
            assertThat(server.get("/api/v1/transactions?" + filter).json().path("notices")).as(filter)
                    .isNotEmpty();
        }
    }

    @Test
    void settleOfAHalfCommittedWorkflowOnlyGoesForward() {
        var prepared = server.post("/api/dtmsvr/prepareWorkflow", """
                {"gid":"flow","trans_type":"workflow","query_prepared":"%s",
                 "custom_data":"{\\"name\\":\\"flow\\",\\"data\\":\\"\\"}"}""".formatted(url("hang")));
        assertThat(prepared.status()).as("%s", prepared.json()).isEqualTo(200);
        for (String step : List.of("01 action", "02 action", "02 commit")) {
            server.post("/api/dtmsvr/registerBranch", """
                    {"gid":"flow","trans_type":"workflow","branch_id":"%s","op":"%s","status":"succeed","data":"{}"}"""
                    .formatted((Object[]) step.split(" ")));
        }
        assertThat(run(0, "settle flow --reason r --dry-run")).contains("apply them again: 02", "unconfirmed: 01")
                .doesNotContain("apply or reverse");
    }

    @Test
    void consoleTranslatesEveryNotice() throws Exception {
        try (InputStream file = Notice.class.getResourceAsStream("/io/holdfast/console/js/locales/zh-CN-notices.js")) {
            assertThat(new String(file.readAllBytes(), StandardCharsets.UTF_8))
                    .contains(Stream.of(Notice.Type.values())
                            .map(type -> " " + type.name().toLowerCase(Locale.ROOT) + ":").toList());
        }
    }

    private String run(int exitCode, String command) {
        assertThat(tx.run(command.split(" "))).as(tx.err()).isEqualTo(exitCode);
        return tx.out() + tx.err();
    }

    private void await(String gid, String pointer, String value) {
        eventually(() -> server.get("/api/v1/transactions/" + gid).json().at(pointer).asText().equals(value));
    }

    /** @param steps each with its id, the behavior of its action, and that of its compensation or "-" for none */
    private void saga(String gid, String fields, String... steps) {
        String branches = Stream.of(steps).map(step -> step.split(" "))
                .map(step -> """
                        {"branchId":"%s","action":"%s","compensate":"%s","payload":[7]}""".formatted(step[0],
                        url(step[1]), url(step[2])))
                .collect(Collectors.joining(","));
        var reply = server.post("/api/v1/sagas", """
                {"gid":"%s",%s"branches":[%s]}""".formatted(gid,
                fields.contains("deadlineMillis") ? fields : fields + "\"deadlineMillis\":0,", branches));
        assertThat(reply.status()).as("%s", reply.json()).isEqualTo(201);
    }

    private String url(String behavior) {
        return behavior.equals("-")
                ? ""
                : behavior.startsWith("branch:") ? behavior : server.server.url() + "/" + behavior;
    }
}
