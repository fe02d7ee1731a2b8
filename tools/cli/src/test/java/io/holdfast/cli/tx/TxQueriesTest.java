package io.holdfast.cli.tx;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.auth.AccessToken;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.StubServer;
import io.holdfast.core.Attributes;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.Callback;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Overloaded;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.TransactionType;
import io.holdfast.node.testing.TestServer;
import io.holdfast.testkit.server.Transactions;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TxQueriesTest {

    private final TestServer server = TestServer.ready();
    private final TxRun tx = new TxRun("--server", server.server.url());

    @AfterEach
    void stop() {
        server.close();
    }

    /** Decided to confirm, a stock branch that is done and a money branch that is not. */
    private static Transaction stuck(String gid, String error) {
        Branch money = new Branch("money", "http://pay:8081/confirm", "http://pay:8081/cancel", 2, 0, -1, Progress.OWED,
                Progress.IDLE, false, error, 0, 0);
        Transaction plain = Transactions.with(
                Transactions.terms(gid, Mode.TCC, new Attributes("native-http", "", "order-7", "", List.of(), false,
                        List.of())),
                State.CONFIRMING, "", Transactions.branch("stock", Progress.DONE, Progress.IDLE), money);
        return new Transaction(plain.terms(), plain.state(), plain.branches(), "", plain.updatedWallMillis(),
                plain.decidedWallMillis(), 0, 0, 0, "", "confirm of branch money failed 10 times",
                List.of(new Transaction.Audit(Transactions.CREATED_MILLIS, OperatorAction.RETRY, "ann", "shop is back",
                        State.CONFIRMING)));
    }

    @Test
    void aListNamesWhatEachWaitsForInWords() {
        server.coordinator.lists(new Page(List.of(stuck("g1", "HTTP 500: oops\u001b[2J"),
                Transactions.tcc("g2", State.TRYING)), ""));
        assertThat(tx.run("list")).as(tx.err()).isZero();
        assertThat(tx.out().lines().toList()).satisfiesExactly(
                heading -> assertThat(heading).contains("GID", "AGE", "STATE", "DECISION", "WAITS FOR"),
                first -> assertThat(first).startsWith("!  g1").contains("1 of 2 branches are confirmed", "confirm",
                        "pay:8081: HTTP 500: oops[2J").doesNotContain("\u001b"),
                second -> assertThat(second).contains("g2", "undecided", "its caller"));
        ListQuery asked = server.coordinator.listQueries().getLast();
        assertThat(asked.states()).containsExactly(State.TRYING, State.CONFIRMING, State.CANCELLING, State.RUNNING,
                State.COMPENSATING);
        assertThat(asked.limit()).isEqualTo(51);
    }

    @Test
    void showsAndFiltersAPreparedMessage() {
        Transaction message = Transactions.ofKind(
                new KindTerms.Message(new Callback("http://127.0.0.1:1/committed", 1_000), 0, 0, 0), State.TRYING,
                Transactions.branch("01", Progress.IDLE, Progress.IDLE));
        server.coordinator.lists(new Page(List.of(message), ""));
        server.coordinator.knows(new TransactionView(message,
                List.of(new PendingCall(-1, "action", 3, "status 500", 1, 4_000, false)), List.of(), 0));

        assertThat(tx.run("list", "--type", "message")).as(tx.err()).isZero();
        assertThat(server.coordinator.listQueries().getLast().type()).isEqualTo(TransactionType.MESSAGE);
        assertThat(tx.out()).containsPattern("GID +TYPE").containsPattern("g1 +message");

        assertThat(tx.run("show", "g1")).as(tx.err()).isZero();
        assertThat(tx.out()).contains("(message)", "http://127.0.0.1:1/committed", "retry the callback")
                .containsPattern("Attempts +3").containsPattern("Still reserved +nothing")
                .contains("discard the message").doesNotContain("cancels");

        assertThat(tx.run("settle", "g1", "--reason", "lost", "--dry-run")).as(tx.err()).isZero();
        assertThat(tx.out()).contains("never delivered");
    }

    @Test
    void filtersAreHandedToTheServer() {
        assertThat(tx.run("list", "--state", "confirming,cancelled", "--from", "2h", "--to",
                "2100-01-01T00:00:00Z", "--needs-attention", "--paused", "--business-key", "a b", "--limit", "7"))
                .as(tx.err()).isZero();
        ListQuery asked = server.coordinator.listQueries().getLast();
        assertThat(asked.states()).containsExactly(State.CONFIRMING, State.CANCELLED);
        assertThat(asked.businessKey()).isEqualTo("a b");
        assertThat(System.currentTimeMillis() - asked.createdFromWallMillis()).isBetween(7_200_000L, 7_260_000L);
        assertThat(asked.createdToWallMillis()).isEqualTo(4_102_444_800_000L);
        assertThat(asked.needsAttention()).isTrue();
        assertThat(asked.paused()).isTrue();
        assertThat(tx.out()).isEqualToIgnoringNewLines("No transaction matches.");
    }

    @Test
    void nothingFoundIsSaidOfWhatWasAskedFor() {
        server.coordinator.lists(new Page(List.of(), ""));
        assertThat(tx.run("list")).isZero();
        assertThat(tx.out()).isEqualToIgnoringNewLines("No unfinished transaction matches.");
        for (String[] asked : new String[][]{{"list", "--state", "confirmed"}, {"list", "--all"},
                {"list", "--business-key", "k"}}) {
            assertThat(tx.run(asked)).as(tx.err()).isZero();
            assertThat(tx.out()).isEqualToIgnoringNewLines("No transaction matches.");
        }
    }

    @Test
    void machinesGetNothingButAscii() throws Exception {
        String error = "HTTP 500: \u009b2J \u202egr\u00fc\u00df \u007f";
        server.coordinator.knows(stuck("g1", error));
        server.coordinator.lists(new Page(List.of(stuck("g1", error)), ""));
        for (String[] asked : new String[][]{{"list", "--json"}, {"show", "g1", "--json"}}) {
            assertThat(tx.run(asked)).as(tx.err()).isZero();
            assertThat(tx.out().chars()).allMatch(c -> c == '\n' || c == '\r' || c >= ' ' && c < 0x7f);
        }
        assertThat(Json.MAPPER.readTree(tx.out()).path("branches").get(1).path("lastError").asText())
                .isEqualTo(error);
    }

    @Test
    void aListThatIsSnapshotSaysHowToSeeMore() throws Exception {
        server.coordinator.lists(new Page(List.of(stuck("g1", ""), stuck("g2", ""), stuck("g3", "")), ""));
        assertThat(tx.run("list", "--limit", "2")).isZero();
        assertThat(tx.out()).contains("g2", "Showing only the oldest 2.").doesNotContain("g3");
        assertThat(tx.run("list", "--limit", "2", "--json")).isZero();
        assertThat(Json.MAPPER.readTree(tx.out()).path("more").asBoolean()).isTrue();
        assertThat(tx.run("list", "--limit", "3")).isZero();
        assertThat(tx.out()).contains("g3").doesNotContain("more");
    }

    @Test
    void aLabelLeadsToWhatCarriesIt() {
        Transaction plain = Transactions.tcc("g1", State.TRYING);
        Transaction labelled = Transactions
                .with(Transactions.terms("g2", Mode.TCC, new Attributes("native-http", "", "",
                        "", List.of(), false, List.of(new Attributes.Label("user", "42")))), State.TRYING, "");
        server.coordinator.lists(new Page(List.of(plain, labelled), ""));
        assertThat(tx.run("list", "--label", "user=42")).as(tx.err()).isZero();
        assertThat(tx.out()).contains("g2").doesNotContain("g1");
        assertThat(tx.run("list", "--label", "user")).isEqualTo(2);
    }

    @Test
    void oneScreenExplainsATransaction() {
        server.coordinator.knows(new TransactionView(stuck("g 1", "no connection"),
                List.of(new PendingCall(1, "confirm", 12, "no connection: refused", 3_000, 12_400, false)), List.of(),
                10_000));
        server.coordinator.lists(new Page(List.of(stuck("g 1", "no connection")), ""));
        assertThat(tx.run("show", "g 1")).as(tx.err()).isZero();
        assertThat(tx.out()).contains("Transaction g 1 (tcc), business key order-7",
                "decided to confirm; 1 of 2 branches are confirmed", "needed: confirm of branch money failed 10 times",
                "Why it is stuck", "has not succeeded after 12 attempts", "If nothing is done", "again in 12 s",
                "Still reserved      money", "no other transaction is waiting for pay:8081", "in 12 s",
                "no connection: refused",
                "confirm http://pay:8081/confirm", "ann: retry in state CONFIRMING, reason: shop is back",
                "./holdfast tx retry 'g 1' --server " + server.server.url());
    }

    @Test
    void whatToTypeNextCanBePasted() {
        for (String gid : List.of("-x 17", "it's $HOME")) {
            server.coordinator.knows(stuck(gid, ""));
            server.coordinator.lists(new Page(List.of(stuck(gid, "")), ""));
            assertThat(tx.run("show", "order-7")).as(tx.err()).isZero();
            List<String> commands = tx.out().lines().filter(line -> line.startsWith("  ./holdfast tx ")).toList();
            String word = gid.startsWith("-") ? " -- '-x 17'" : " 'it'\\''s $HOME' ";
            assertThat(commands).hasSizeGreaterThan(3).allSatisfy(
                    command -> assertThat(command.contains("--target") || (command + " ").contains(word)).as(command)
                            .isTrue());
        }
        assertThat(tx.out()).contains("tx settle 'it'\\''s $HOME' --server " + server.server.url() + " --reason TEXT");
    }

    /** They are typed back by {@link TxRun}, which is the command line of picocli without a shell. */
    @Test
    void idsThatNoPathCanNameAndSignsOfTheCommandLineLeadToTheirTransaction() {
        for (String gid : List.of("a/../b", "..", "@x", "a ")) {
            server.coordinator.knows(stuck(gid, ""));
            server.coordinator.lists(new Page(List.of(stuck(gid, "")), ""));
            assertThat(tx.run("show", gid.startsWith("@") ? "@" + gid : gid)).as(tx.err()).isZero();
            assertThat(tx.out()).contains("Transaction " + gid + " (");
        }
    }

    @Test
    void anOrderNumberLeadsToItsTransaction() {
        server.coordinator.knows(stuck("g1", ""));
        server.coordinator.lists(new Page(List.of(stuck("g1", "")), ""));
        assertThat(tx.run("show", "order-7")).as(tx.err()).isZero();
        assertThat(tx.out()).contains("Transaction g1 ");
        assertThat(server.coordinator.listQueries()).anyMatch(query -> query.businessKey().equals("order-7"));
        assertThat(tx.run("show", "--business-key", "order-7")).isZero();
        assertThat(tx.out()).contains("Transaction g1 ");
        server.coordinator.lists(new Page(List.of(), ""));
        assertThat(tx.run("show", "order-8")).isEqualTo(1);
        assertThat(tx.err()).isEqualToIgnoringNewLines(
                "no transaction has the gid or the business key order-8: it was never started, or its retention period has expired");
    }

    @Test
    void aCaseIsWrittenForATicketOnce(@TempDir Path directory) throws Exception {
        server.coordinator.knows(stuck("g1", "no connection"));
        Path file = directory.resolve("case.txt");
        assertThat(tx.run("show", "g1", "--text", file.toString())).as(tx.err()).isZero();
        assertThat(Files.readString(file)).startsWith("As of 20").contains("Transaction g1", "Why it is stuck");
        assertThat(tx.run("show", "g1", "--text", file.toString())).isEqualTo(1);
        assertThat(tx.err()).contains("already exists");
    }

    @Test
    void everyStateCanBeShown() {
        for (State state : State.values()) {
            Mode mode = state == State.RUNNING || state == State.COMPENSATING ? Mode.SAGA : Mode.TCC;
            server.coordinator
                    .knows(Transactions.in(state, mode, "g1", Transactions.branch("01", Progress.IDLE, Progress.DONE)));
            assertThat(tx.run("show", "g1")).as(tx.err()).isZero();
            assertThat(tx.out()).contains(state.isFinished() ? "Summary" : "Why it is stuck",
                    state == State.SETTLED_BY_HAND
                            ? "Remaining work"
                            : state.isFinished() ? "No action is required." : "Next");
        }
    }

    @Test
    void whatGoesWrongIsOneLine() throws Exception {
        assertThat(tx.run("show")).isEqualTo(2);
        assertThat(tx.run("show", "g1", "--business-key", "k")).isEqualTo(2);
        assertThat(tx.run("list", "--state", "stuck")).isEqualTo(2);
        assertThat(tx.run("list", "--limit", "0")).isEqualTo(2);
        assertThat(tx.run("list", "--from", "yesterday")).isEqualTo(2);
        assertThat(tx.err()).contains("'yesterday' is not allowed", "90s, 15m, 2h, 3d");
        assertThat(new TxRun("--server", "localhost:36789").run("list")).isEqualTo(2);

        int nobody;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            nobody = socket.getLocalPort();
        }
        TxRun lost = new TxRun("--server", "http://127.0.0.1:" + nobody);
        assertThat(lost.run("list")).isEqualTo(1);
        assertThat(lost.err().lines()).singleElement().asString()
                .startsWith("no response from http://127.0.0.1:" + nobody + ": cannot connect");

        server.coordinator.queriesFail(new Overloaded("too many queries are waiting"));
        assertThat(tx.run("show", "g1")).isEqualTo(1);
        assertThat(tx.err().lines()).singleElement().asString().contains("too many queries are waiting");
    }

    @Test
    void whatARefusalQuotesDoesNothingToTheTerminal() throws Exception {
        try (StubServer stub = new StubServer()) {
            stub.answers("GET", "/api/v1/transactions", 400,
                    "{\"message\":\"no\\u001b[2J\\u009b\\n\\u202e!\",\"allowed\":\"\\u0007this\"}");
            TxRun run = new TxRun("--server", stub.url());
            assertThat(run.run("list")).isEqualTo(1);
            assertThat(run.err()).isEqualToIgnoringNewLines("no[2J !; allowed: this");
        }
    }

    @Test
    void aTokenIsShownToTheServer(@TempDir Path directory) throws Exception {
        try (TestServer guarded = TestServer.starting(new AccessToken("0123456789abcdef"))) {
            guarded.server.serve(guarded.coordinator, registry -> {
            });
            TxRun run = new TxRun("--server", guarded.server.url());
            assertThat(run.run("list")).isEqualTo(1);
            assertThat(run.err())
                    .contains("requires a token: use --token-file FILE or set HOLDFAST_TOKEN");
            Path token = Files.writeString(directory.resolve("token"), "0123456789abcdef\n");
            assertThat(run.run("list", "--token-file", token.toString())).as(run.err()).isZero();
            assertThat(run.run("list", "--token-file", directory.resolve("none").toString())).isEqualTo(1);
            assertThat(run.err()).contains("the token cannot be read from");
            Files.writeString(token, "0123456789abcdeX");
            assertThat(run.run("list", "--token-file", token.toString())).isEqualTo(1);
            assertThat(run.err()).contains("rejected the token");
        }
    }
}
