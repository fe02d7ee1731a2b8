package io.holdfast.cli.tx;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.StubServer;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.Callback;
import io.holdfast.core.Command.Operate;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.engine.TransactionType;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestTokens;
import io.holdfast.testkit.server.Transactions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Orders of operators: what reaches the engine, and what does not without a second confirmation. */
class TxCommandTest {

    private static final Callback CALLBACK = new Callback("", 1_000);

    private final TestServer server = TestServer.ready();
    private final TxRun tx = new TxRun("--server", server.server.url());

    @BeforeEach
    void aTransactionWaits() {
        server.coordinator.knows(confirming("g1"));
        server.coordinator.answers(Transactions.changed(confirming("g1")));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private static Transaction confirming(String gid) {
        return Transactions.in(State.CONFIRMING, Mode.TCC, gid,
                Transactions.branch("money", Progress.OWED, Progress.IDLE));
    }

    @Test
    void aRetryNamesWhoAndWhyAndTellsWhatCameOfIt() {
        assertThat(tx.run("retry", "g1", "--actor", "ann", "--reason", "shop is back", "--wait", "0")).as(tx.err())
                .isZero();
        assertThat(server.coordinator.only(Operate.class))
                .isEqualTo(new Operate("g1", OperatorAction.RETRY, "ann", "shop is back"));
        assertThat(tx.out()).contains("retry of g1: requested by ann.", "State: decided to confirm");
    }

    @Test
    void viewerCanShowAWaitingTransactionButNotRetryIt(@TempDir Path directory) throws IOException {
        try (TestServer secured = TestServer.secured(new LiveSettings(TestTokens.settings()))) {
            secured.coordinator.knows(confirming("g1"));
            TxRun viewer = new TxRun("--server", secured.server.url(), "--token-file",
                    Files.writeString(directory.resolve("token"), TestTokens.secret("viewer")).toString());
            assertThat(viewer.run("show", "g1")).as(viewer.err()).isZero();
            assertThat(viewer.run("retry", "g1")).isNotZero();
            assertThat(viewer.err()).contains("has the role viewer", "requires operator or admin");
        }
    }

    @Test
    void withoutANameItIsTheUserOfTheMachine() {
        assertThat(tx.run("pause", "g1")).as(tx.err()).isZero();
        assertThat(server.coordinator.only(Operate.class).actor()).isEqualTo(System.getProperty("user.name"));
        assertThat(tx.run("resume", "g1", "--wait", "0", "--json")).as(tx.err()).isZero();
        assertThat(tx.out()).startsWith("{");
    }

    @Test
    void aDryRunOfOneSaysTheEffectAndDoesNothing() {
        for (String action : List.of("retry", "pause", "resume", "settle")) {
            assertThat(tx.run(action, "g1", "--reason", "why", "--dry-run")).as(tx.err()).isZero();
            assertThat(tx.out()).contains("g1 is decided to confirm", "would", "No changes were made.");
        }
        assertThat(tx.out()).contains("Its decision, confirm, does not change", "only if they are still unconfirmed",
                "money");
        assertThat(server.coordinator.commands()).isEmpty();
    }

    @Test
    void aWrongStateIsOneLine() {
        server.coordinator.knows(Transactions.tcc("g2", State.CONFIRMED));
        assertThat(tx.run("retry", "g2")).isEqualTo(1);
        assertThat(tx.err()).isEqualToIgnoringNewLines("g2 is finished: confirmed: all branches took effect");
        server.coordinator.answers(Transactions.refused(ErrorCode.WRONG_STATE, confirming("g1")));
        assertThat(tx.run("retry", "g1")).isEqualTo(1);
        assertThat(tx.err()).isEqualToIgnoringNewLines("said no (state CONFIRMING)");
        assertThat(tx.run("retry", "nobody")).isEqualTo(1);
        assertThat(tx.err()).contains("no transaction has the gid");
    }

    @Test
    void settlingOneNeedsAReasonAndTheGidOnceMore() {
        assertThat(tx.run("settle", "g1", "--confirm", "g1")).isEqualTo(2);
        assertThat(tx.err()).contains("settle requires --reason");
        assertThat(tx.run("settle", "g1", "--reason", "given up")).isEqualTo(2);
        assertThat(tx.err()).contains("only if they are still unconfirmed", "no changes were made", "--confirm g1");
        assertThat(tx.run("settle", "g1", "--reason", "given up", "--confirm", "g2")).isEqualTo(2);
        assertThat(server.coordinator.commands()).isEmpty();

        assertThat(tx.run("settle", "g1", "--reason", "given up", "--confirm", "g1", "--actor", "ann")).as(tx.err())
                .isZero();
        assertThat(server.coordinator.only(Operate.class))
                .isEqualTo(new Operate("g1", OperatorAction.SETTLE, "ann", "given up"));
    }

    @Test
    void atATerminalTheGidIsAskedFor() {
        assertThat(tx.types("no").run("settle", "g1", "--reason", "given up")).isEqualTo(2);
        assertThat(server.coordinator.commands()).isEmpty();
        assertThat(tx.types("g1").run("settle", "g1", "--reason", "given up")).as(tx.err()).isZero();
        assertThat(tx.asked).containsExactly("Type the gid to settle it: ", "Type the gid to settle it: ");
        assertThat(server.coordinator.commands()).hasSize(1);
    }

    @Test
    void manyAreOrderedOnlyAfterAYes() throws Exception {
        server.coordinator.knows(confirming("g2"));
        server.coordinator.lists(new Page(List.of(confirming("g1"), confirming("g2")), ""));
        String[] order = {"retry", "--needs-attention", "--target", "127.0.0.1"};
        assertThat(tx.run("retry", "--needs-attention", "--target", "127.0.0.1", "--dry-run")).as(tx.err()).isZero();
        assertThat(tx.out()).contains("2 unfinished transactions match:", "  g1", "  g2", "No changes were made.");
        assertThat(tx.run(order)).isEqualTo(2);
        assertThat(tx.out()).contains("2 unfinished transactions match:");
        assertThat(tx.err()).contains("--yes");
        assertThat(server.coordinator.commands()).isEmpty();

        assertThat(tx.run("retry", "--needs-attention", "--target", "127.0.0.1", "--yes", "--json")).as(tx.err())
                .isZero();
        JsonNode json = Json.MAPPER.readTree(tx.out());
        assertThat(json.path("applied").asInt()).isEqualTo(2);
        assertThat(server.coordinator.commands()).hasSize(2);
        assertThat(tx.types("yes").run(order)).as(tx.err()).isZero();
        assertThat(tx.asked).containsExactly("retry 2 transactions? Type yes: ");
        assertThat(tx.types("y").run(order)).isEqualTo(2);
        assertThat(server.coordinator.commands()).hasSize(4);
    }

    @Test
    void settlingManyNeedsTheirNumber() {
        server.coordinator.lists(new Page(List.of(confirming("g1"), confirming("g2")), ""));
        String[] order = {"settle", "--state", "confirming", "--reason", "given up"};
        assertThat(tx.run(order)).isEqualTo(2);
        assertThat(tx.err()).contains("--confirm-count 2");
        assertThat(tx.run("settle", "--state", "confirming", "--reason", "r", "--confirm-count", "3")).isEqualTo(2);
        assertThat(server.coordinator.commands()).isEmpty();
        assertThat(tx.run("settle", "--state", "confirming", "--reason", "r", "--confirm-count", "2")).as(tx.err())
                .isZero();
        assertThat(server.coordinator.commands()).hasSize(2);
    }

    @Test
    void whatIsSettledIsExactlyWhatWasListed() {
        server.coordinator.knows(confirming("g2"));
        server.coordinator.lists(new Page(List.of(confirming("g1"), confirming("g2")), ""));
        tx.types("2").meanwhile(
                () -> server.coordinator.lists(new Page(List.of(confirming("g3"), confirming("g4")), "")));
        assertThat(tx.run("settle", "--state", "confirming", "--reason", "r", "--actor", "ann")).as(tx.err()).isZero();
        assertThat(server.coordinator.commands()).containsExactly(
                new Operate("g1", OperatorAction.SETTLE, "ann", "r"),
                new Operate("g2", OperatorAction.SETTLE, "ann", "r"));
        assertThat(tx.seenWhenAsked()).contains("2 unfinished transactions match:", "g2").containsPattern(
                "g1 +decided to confirm; 0 of 1 branch is confirmed +confirm +money");
        assertThat(tx.out()).contains("g1: settled",
                "settle requested by ann: 2 settled, 0 already finished, 0 refused.");
    }

    @Test
    void whatBecameOfEachIsSaidWhenManyAreSettled() throws Exception {
        server.coordinator.lists(new Page(List.of(confirming("g1"), confirming("g2"), confirming("g3")), ""));
        server.coordinator.answersEach(command -> switch (((Operate) command).gid()) {
            case "g1" -> Transactions.changed(confirming("g1"));
            case "g2" -> Transactions.refused(ErrorCode.WRONG_STATE, Transactions.tcc("g2", State.CONFIRMED));
            default -> Transactions.refused(ErrorCode.TOO_LARGE, null);
        });
        String[] order = {"settle", "--state", "confirming", "--reason", "r", "--confirm-count", "3"};
        assertThat(tx.run(order)).isEqualTo(1);
        assertThat(tx.out()).contains("g1: settled", "g2: already finished",
                "1 settled, 1 already finished, 1 refused.");
        assertThat(tx.err()).contains("g3: refused: said no").doesNotContain("holdfast: g2");
        assertThat(tx.run("settle", "--state", "confirming", "--reason", "r", "--confirm-count", "3", "--json"))
                .isEqualTo(1);
        JsonNode json = Json.MAPPER.readTree(tx.out());
        assertThat(json.path("applied").asInt()).isEqualTo(1);
        assertThat(json.path("refused").findValuesAsText("code")).containsExactly("wrong_state", "too_large");
        assertThat(json.path("shown").get(0).path("decision").asText()).isEqualTo("confirm");
    }

    @Test
    void moreThanAnybodyCanHaveLookedAtAreNotSettledAtOnce() {
        server.coordinator.lists(query -> query.cursor().isEmpty()
                ? new Page(IntStream.range(0, 1_000).mapToObj(i -> confirming("a" + i)).toList(), "next")
                : new Page(List.of(confirming("b")), ""));
        assertThat(tx.run("settle", "--state", "confirming", "--reason", "r", "--confirm-count", "1001")).isEqualTo(2);
        assertThat(tx.err()).contains("no changes were made: 1001 match, but at most 1000 can be settled at once");
        assertThat(server.coordinator.commands()).isEmpty();
        assertThat(tx.run("settle", "--state", "confirming", "--reason", "r", "--dry-run")).isZero();
        assertThat(tx.out()).contains("at most 1000");
    }

    @Test
    void aConfirmationOfTheOtherKindIsAUsageError() {
        server.coordinator.lists(new Page(List.of(confirming("g1")), ""));
        assertThat(tx.run("settle", "--state", "confirming", "--reason", "r", "--confirm", "g1")).isEqualTo(2);
        assertThat(tx.err()).contains("--confirm applies to one transaction");
        assertThat(tx.run("settle", "g1", "--reason", "r", "--confirm", "g1", "--confirm-count", "1")).isEqualTo(2);
        assertThat(tx.err()).contains("--confirm-count applies to a filter");
        assertThat(server.coordinator.commands()).isEmpty();
    }

    @Test
    void anOrderThatWasDoneIsNotCalledAFailureOfTheOrder() throws Exception {
        try (StubServer stub = new StubServer()) {
            TxRun run = new TxRun("--server", stub.url());
            stub.answers("GET", "/api/v1/transactions/g1", 200, "{\"gid\":\"g1\",\"state\":\"CONFIRMING\"}");
            stub.answers("GET", "/api/v1/transactions", 200, "{\"transactions\":[]}");
            stub.answers("POST", "/api/v1/transactions/g1/operator/retry", 200, "{}");
            stub.answers("GET", "/api/v1/transactions/g1/wait", 429, "{\"message\":\"too many wait\"}");
            assertThat(run.run("retry", "g1", "--actor", "ann")).isEqualTo(1);
            assertThat(run.err()).isEqualToIgnoringNewLines(
                    "retry of g1: requested by ann, but the resulting state could not be read: too many wait");
            stub.hangsUp("POST", "/api/v1/transactions/g1/operator/retry");
            assertThat(run.run("retry", "g1")).isEqualTo(1);
            assertThat(run.err()).contains("no response from",
                    "The command may have been applied: check with tx show g1",
                    "or run it again");
        }
    }

    @Test
    void settlingManyEndsWhereTheServerNoLongerAnswers() throws Exception {
        try (StubServer stub = new StubServer()) {
            TxRun run = new TxRun("--server", stub.url());
            stub.answers("POST", "/api/v1/operator/settle", 200, "{\"matched\":3,\"gids\":[\"a\",\"b\",\"c\"]}");
            for (String gid : List.of("a", "b", "c")) {
                stub.answers("GET", "/api/v1/transactions/" + gid, 200,
                        "{\"gid\":\"" + gid + "\",\"state\":\"TRYING\",\"held\":[]}");
            }
            stub.answers("POST", "/api/v1/transactions/a/operator/settle", 200, "{}");
            stub.hangsUp("POST", "/api/v1/transactions/b/operator/settle");
            assertThat(run.run("settle", "--paused", "--reason", "r", "--confirm-count", "3")).isEqualTo(1);
            assertThat(run.out()).contains("a: settled",
                    "1 settled, 0 already finished, 0 refused, 1 without a response, 1 not sent.");
            assertThat(run.err()).contains("b: it may have been settled: check with tx show b", "c: not sent");
            assertThat(stub.asked()).doesNotContain("POST /api/v1/transactions/c/operator/settle");
        }
    }

    @Test
    void manyAreListedBeforeAnybodyIsAsked() {
        server.coordinator.lists(new Page(List.of(confirming("g1")), ""));
        assertThat(tx.types("yes").run("pause", "--state", "confirming")).as(tx.err()).isZero();
        assertThat(tx.seenWhenAsked()).contains("1 unfinished transaction matches:", "g1", "confirm", "money");
    }

    @Test
    void whatWasRefusedIsNamed() {
        server.coordinator.lists(new Page(List.of(confirming("g1")), ""));
        server.coordinator.answers(Transactions.refused(ErrorCode.TOO_LARGE, confirming("g1")));
        assertThat(tx.run("pause", "--state", "confirming", "--yes")).isEqualTo(1);
        assertThat(tx.err()).contains("g1: said no");
        server.coordinator.answers(Transactions.refused(ErrorCode.WRONG_STATE, confirming("g1")));
        assertThat(tx.run("pause", "--state", "confirming", "--yes")).as("it already finished").isZero();
        assertThat(tx.out()).contains("for 0 of them");
    }

    @Test
    void anOrderSaysWhichItIsAbout() {
        assertThat(tx.run("retry")).isEqualTo(2);
        assertThat(tx.err()).contains("Specify a GID, or a filter");
        assertThat(tx.run("retry", "g1", "--paused")).isEqualTo(2);
        assertThat(tx.err()).contains("not both");
        assertThat(tx.run("retry", "g1", "--wait", "41")).isEqualTo(2);
        server.coordinator.lists(new Page(List.of(), ""));
        assertThat(tx.run("retry", "--paused")).isZero();
        assertThat(tx.out()).contains("0 unfinished transactions match.");
    }

    @Test
    void filterThatWouldBeIgnoredIsAUsageError() {
        server.coordinator.lists(new Page(List.of(confirming("g1")), ""));
        for (String filter : List.of("--target=", "--target=http://127.0.0.1:1", "--error-contains=", "--state=",
                "--state=,", "--type=", "--from=", "--to=", "--paused=false", "--needs-attention=")) {
            assertThat(tx.run("pause", "--held", "--yes", filter)).as(filter).isEqualTo(2);
        }
        assertThat(server.coordinator.commands()).isEmpty();
    }

    @Test
    void batchSettleFiltersByTypeAndWarnsAboutUndeliveredMessages() {
        server.coordinator.knows(message(0));
        server.coordinator.lists(new Page(List.of(message(0)), ""));
        assertThat(tx.types("1").run("settle", "--type", "message", "--reason", "r")).as(tx.err()).isZero();

        assertThat(server.coordinator.listQueries()).extracting(ListQuery::type).containsOnly(TransactionType.MESSAGE);
        assertThat(tx.seenWhenAsked()).contains("TYPE", "Warning for g1", "never delivered");
        assertThat(tx.out()).contains("g1: settled (message)");
    }

    @Test
    void delayedMessageNeedsNoActionUntilItIsDue() {
        server.coordinator.lists(new Page(List.of(), ""));
        server.coordinator.knows(message(System.currentTimeMillis() + 3_600_000));
        assertThat(tx.run("show", "g1")).as(tx.err()).isZero();
        assertThat(tx.out()).contains("No action is required.").doesNotContain("stuck", "tx retry");

        server.coordinator.knows(message(1_000));
        assertThat(tx.run("show", "g1")).as(tx.err()).isZero();
        assertThat(tx.out()).contains("stuck", "tx retry");
    }

    @Test
    void workflowStepsAreNotShownAsReservations() {
        server.coordinator.knows(Transactions.ofKind(new KindTerms.Workflow(CALLBACK, ""), State.TRYING,
                Transactions.branch("01-action-succeed", Progress.IDLE, Progress.IDLE)));

        assertThat(tx.run("show", "g1")).as(tx.err()).isZero();
        assertThat(tx.out()).contains("Executed steps").doesNotContain("Still reserved");
    }

    private static Transaction message(long dueMillis) {
        return Transactions.ofKind(new KindTerms.Message(CALLBACK, 0, 0, dueMillis), State.CONFIRMING,
                Transactions.branch("01", Progress.OWED, Progress.IDLE));
    }

    @Test
    void confirmedSettleOfOneWarnsAboutWhatItAbandons() {
        assertThat(tx.run("settle", "g1", "--reason", "r", "--confirm", "g1")).isZero();
        assertThat(tx.err()).contains("only if they are still unconfirmed", "money");

        server.coordinator.knows(message(0));
        assertThat(tx.run("settle", "g1", "--reason", "r", "--confirm", "g1", "--json")).isZero();
        assertThat(tx.err()).contains("Warning for g1", "never delivered");
        assertThat(tx.out()).startsWith("{");
    }

    @Test
    void stepOfAMessageIsShownAsAnAction() {
        server.coordinator.lists(new Page(List.of(), ""));
        server.coordinator.knows(message(0));

        assertThat(tx.run("show", "g1")).isZero();
        assertThat(tx.out()).contains(": action http").doesNotContain(": confirm http");
    }

    @Test
    void listRejectsFiltersThatItCannotApply() {
        for (String options : List.of("--state=,", "--paused=false", "--needs-attention=false", "--from 1h --to 2h",
                "--to 20261122", "--label a=1 --label a=2")) {
            assertThat(tx.run(("list " + options).split(" "))).as(options).isEqualTo(2);
        }
    }

    @Test
    void emptyLabelValueDoesNotMatchAMissingLabel() {
        server.coordinator.lists(new Page(List.of(confirming("g1")), ""));

        assertThat(tx.run("list", "--label", "region=")).isZero();
        assertThat(tx.out()).contains("No unfinished transaction matches");
    }

    @Test
    void pausedServerIsReported() {
        try (TestServer paused = TestServer.paused()) {
            paused.coordinator.knows(confirming("g1"));
            paused.coordinator.answers(Transactions.changed(confirming("g1")));
            paused.coordinator.lists(new Page(List.of(confirming("g1")), ""));
            TxRun run = new TxRun("--server", paused.server.url());

            for (String command : List.of("show g1", "retry g1 --wait 0", "resume g1 --dry-run",
                    "retry --type tcc --yes")) {
                assertThat(run.run(command.split(" "))).as(run.err()).isZero();
                assertThat(run.out() + run.err()).containsOnlyOnce("runs with --paused").doesNotContain("tx retry");
            }
        }
    }
}
