package io.holdfast.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.move.TestJournal.Kind;
import io.holdfast.router.internal.journal.Change;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Commands as an operator types them, right and wrong. */
class MoveCommandsIT {

    private static final String GATES = "hold: {0%: 0s}\ngates: {least: 20}\n";

    @TempDir
    private Path directory;

    private record Ended(int code, String out) {}

    private Ended move(String service, String more, String... arguments) throws Exception {
        Path file = Files.writeString(directory.resolve("move.yaml"),
                TestJournal.settings(service, Kind.POSTGRESQL.url(), more));
        StringWriter out = new StringWriter();
        PrintWriter to = new PrintWriter(out, true);
        String[] all = Arrays.copyOf(arguments, arguments.length + 2);
        all[arguments.length] = "-f";
        all[arguments.length + 1] = file.toString();
        int code = new CommandLine(new MoveCommand()).setOut(to).setErr(to)
                .setExecutionExceptionHandler((error, command, parsed) -> {
                    to.println(error.getMessage());
                    return 1;
                }).execute(all);
        return new Ended(code, out.toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"advance 7x | 2 | a percentage such as 5%",
            "rollback -5% | 2 | Unknown option",
            "status --merchant m | 2 | require --key",
            "finish --key k --quiet soon | 2 | --quiet: \"soon\" is not a duration",
            "finish --key k | 1 | the key k cannot be read: no such file",
            "rules nothing.json | 1 | nothing.json cannot be read: no such file",
            "'settle g --reason ' | 2 | --reason is empty", "'advance --reason ' | 2 | --reason is empty",
            "rollback 20% | 1 | cannot roll back to 20%: all traffic is on the old engine",
            "settle g --reason r | 1 | the journal has no request g",
            "takeover --request-timeout 30 | 2 | --request-timeout",
            "guard --port 99999 | 1 | port 99999 cannot be used"})
    void aMistakeIsNamed(String line, int code, String message) throws Exception {
        Ended ended = move("mistakes", GATES, line.split(" ", -1));
        assertThat(ended.out()).contains(message);
        assertThat(ended.code()).isEqualTo(code);
    }

    @Test
    void emptyRulesFileIsRejected() throws Exception {
        Ended ended = move("empty", GATES, "rules", Files.createFile(directory.resolve("rules.json")).toString());

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.out()).contains("rules.json line 1: the document is empty");
    }

    @Test
    void unreachableEtcdIsShownAndDoesNotPreventRollback() throws Exception {
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress("127.0.0.1", 0));
            String settings = GATES + "rules: etcd://root:s3cret@127.0.0.1:" + notListening.getLocalPort();

            assertThat(move("outage", settings, "status").out()).contains("! etcd is unreachable")
                    .doesNotContain("s3cret");
            assertThat(move("outage", settings, "status", "--json").out()).startsWith("{\"service\":\"outage\"")
                    .contains("\"etcd\":{\"state\":\"unreachable\"").doesNotContain("s3cret");
            assertThat(move("outage", settings, "rollback").code()).isZero();
        }
    }

    @Test
    void changedSettingsCountFromTheNextAdvanceOn() throws Exception {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "settings", GATES)) {
            journal.go("1%");
            journal.requests("holdfast", 5, "yes", 10, 0);
            journal.answerAdvance();
            String changed = GATES.replace("20", "5");

            Ended refused = move("settings", changed, "advance");
            assertThat(refused.code()).isEqualTo(1);
            assertThat(refused.out()).contains("5 of 20 required requests", "To apply it: holdfast migrate advance 1%");

            assertThat(move("settings", changed, "advance", "1%").code()).isZero();
            assertThat(move("settings", changed, "advance").out()).contains("is at 5%");
            assertThat(move("settings", changed, "rollback", "20%").code()).isEqualTo(1);
            assertThat(move("settings", changed, "rollback", "1%").out()).contains("Rolled back to 1%", "canaries");
        }
    }

    @Test
    void statusShowsAnInterruptedTakeover() throws Exception {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "taken", GATES)) {
            String gid = journal.messages("dtm", 1, 0).getFirst();
            journal.context.records().update("update holdfast_journal set taken = 'submitted' where gid = ?", gid);

            assertThat(move("taken", GATES, "status").out()).contains("incomplete: " + gid, "takeover --do");
            assertThat(move("taken", GATES, "status", "--json").out()).contains("incompleteTakeovers", gid);
        }
    }

    @Test
    void finishSignsNothingThatNoGuardHasCompared() throws Exception {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "early", GATES)) {
            journal.go("drain");
            journal.requests("dtm", 1, "yes", 10, 0);
            journal.context.records().update("update holdfast_journal set taken = 'submitted' where service = 'early'");
            TestJournal.ENGINE.status = 500;
            Path key = signingKey();
            Path report = directory.resolve("report.json");

            Ended ended = move("early", GATES, "finish", "--key", key.toString(), "--out", report.toString());

            assertThat(ended.code()).isEqualTo(1);
            assertThat(ended.out()).contains("no controller is running", "1 requests have an incomplete takeover",
                    "cannot query the old engine", "No report was written");
            assertThat(report).doesNotExist();
        }
    }

    @Test
    void rulesForManyMerchantsCanBeEntered() throws Exception {
        StringBuilder merchants = new StringBuilder("\"m0\"");
        for (int i = 1; i < 100_000; i++) {
            merchants.append(", \"merchant-").append(i).append('"');
        }
        Path rules = Files.writeString(directory.resolve("rules.json"), "{\"rules\": [{\"merchant_id\": [" + merchants
                + "], \"upstream\": \"holdfast\", \"weight\": 100}]}");
        assertThat(move("merchants", "", "rules", rules.toString()).out()).contains("revision 1 is active");
        assertThat(move("merchants", "", "status", "--key", "u", "--merchant", "merchant-99999").out())
                .contains("u is routed to holdfast");
    }

    @Test
    void rollbackEntersTheEmptyRules() throws Exception {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "rollback", GATES)) {
            journal.go("20%");

            assertThat(move("rollback", GATES, "rollback", "--json"))
                    .isEqualTo(new Ended(0, "{\"changed\":true,\"revision\":2}\n"));
            assertThat(journal.context.rules().latest().document()).isEqualTo("{}");
        }
    }

    private Path signingKey() throws Exception {
        return Files.writeString(directory.resolve("key.pem"),
                "-----BEGIN PRIVATE KEY-----\n" + Base64.getEncoder().encodeToString(KeyPairGenerator
                        .getInstance("Ed25519").generateKeyPair().getPrivate().getEncoded())
                        + "\n-----END PRIVATE KEY-----\n");
    }

    @Test
    void rollbackOntoAnUnavailableEngineNeedsForce() throws Exception {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "dead", GATES)) {
            journal.go("20%");
            TestJournal.ENGINE.status = 500;

            assertThat(move("dead", GATES, "rollback").out()).contains("dtm is unavailable", "--force");
            assertThat(move("dead", GATES, "rollback", "5%").code()).isEqualTo(1);
            assertThat(move("dead", GATES, "advance", "5%").code()).isEqualTo(1);
            assertThat(move("dead", GATES, "status").out()).contains("revision 1", "rollback is suspended");
            assertThat(move("dead", GATES, "rollback", "--force").code()).isZero();
        }
    }

    @Test
    void finishChecksTheRulesAndTopicsOfEverySource() throws Exception {
        try (EngineMock east = new EngineMock();
                TestJournal journal = new TestJournal(Kind.POSTGRESQL, "east", GATES)) {
            String more = GATES + "upstreams: [{name: east, engine: '" + east.url() + "'}]";
            east.answers.put("scanKV?cat=topics&limit=1000&position=",
                    Map.of("kv", List.of(Map.of("k", "paid", "v", "[{\"url\": \"http://shop/points\"}]"))));
            Changes.enter(journal.context, 0, Change.override("""
                    {"default": "holdfast", "rules": [{"merchant_id": "m", "upstream": "east", "weight": 100}]}""",
                    "test", "test"));

            assertThat(move("east", more, "status", "--json").out()).contains("\"upstreams\":[{\"name\":\"east\"");
            assertThat(move("east", more, "finish", "--key", signingKey().toString(), "--quiet", "1ms").out())
                    .contains("a rule still routes traffic to east", "topic paid", "No report was written");
        }
    }

    @Test
    void topicConflictsAtDrainAreReportedUntilFinishIsRecorded() throws Exception {
        try (EngineMock east = new EngineMock();
                TestJournal journal = new TestJournal(Kind.POSTGRESQL, "done", GATES)) {
            String more = GATES + "upstreams: [{name: east, engine: '" + east.url() + "'}]";
            Object topics = Map.of("kv", List.of(Map.of("k", "paid", "v", "[{\"url\": \"http://shop/points\"}]")));
            String[] finish = {"finish", "--key", signingKey().toString(), "--quiet", "1ms", "--out",
                    directory.resolve("report.json").toString()};
            journal.go("drain");
            journal.age(30 * 86_400_000L);
            east.answers.put("scanKV?cat=topics&limit=1000&position=", topics);
            assertThat(move("done", more, "takeover", "--do", "--from", "east").out())
                    .contains("only the old engine has").doesNotContain("Copied");

            east.answers.clear();
            journal.context.records().guard("");
            assertThat(move("done", more, finish).out()).contains("is complete");
            east.answers.put("scanKV?cat=topics&limit=1000&position=", topics);
            assertThat(move("done", more, "status").out()).contains("is finished").doesNotContain("next:",
                    "topic paid");

            journal.go("100%");
            assertThat(move("done", more, "status").out()).contains("next:", "topic paid");
        }
    }

    @Test
    void planNamesMissingKeysAndRejectedSubscribers() throws Exception {
        try (EngineMock east = new EngineMock(); TestJournal journal = new TestJournal(Kind.POSTGRESQL, "plan", "")) {
            east.answers.put("scanKV?cat=topics&limit=1000&position=",
                    Map.of("kv", List.of(Map.of("k", "paid", "v", "[{\"url\": \"consul://a/b\"}]"))));
            TestJournal.ENGINE.answers.put("/api/v1/migration/addresses",
                    Map.of("rejected", List.of(Map.of("address", "consul://a/b", "message", "no consul"))));
            Changes.enter(journal.context, 0, Change.override("""
                    {"rules": [{"merchant_id": "m", "upstream": "holdfast", "weight": 100}]}""", "test", "test"));

            Ended ended = move("plan", "upstreams: [{name: east, engine: '" + east.url() + "'}]", "plan");

            assertThat(ended.code()).isEqualTo(1);
            assertThat(ended.out()).contains("missing: keys.merchant", "topic paid: no consul");
        }
    }

    @Test
    @Tag("extended")
    void rulesThatMoveTrafficOntoAnUnavailableEngineNeedForce() throws Exception {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "forced", GATES)) {
            journal.go("20%");
            TestJournal.ENGINE.status = 500;
            String file = Files.writeString(directory.resolve("rules.json"), "{}").toString();

            assertThat(move("forced", GATES, "rules", file).out()).contains("dtm is unavailable", "--force");
            assertThat(move("forced", GATES, "rules", file, "--force").out()).contains("revision 2 is active");
        }
    }

    @Test
    void finishDoesNotSignWhileAMessageIsUndeliverable() throws Exception {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "undelivered", GATES)) {
            journal.go("drain");
            String[] finish = {"finish", "--key", signingKey().toString(), "--quiet", "1ms", "--out",
                    directory.resolve("report.json").toString()};
            TestJournal.unfinished(journal.messages("holdfast", 1, 0), 0, Map.of("lastError", "no instance"));
            journal.context.records().guard("");
            assertThat(move("undelivered", GATES, finish).out()).contains("cannot complete 1 transaction,",
                    "No report was written");

            TestJournal.ENGINE.answers.clear();
            journal.context.records().guard("");
            assertThat(move("undelivered", GATES, finish).code()).isZero();
        }
    }

    @Test
    void planNamesStuckTransactionsAndKeysThatAFlowLacks() throws Exception {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "flows", "")) {
            String payload = Base64.getEncoder().encodeToString("{\"shop\": 7}".getBytes(StandardCharsets.UTF_8));
            TestJournal.ENGINE.answers.putAll(Map.of(
                    "all?limit=1000&position=",
                    Map.of("transactions", List.of(Map.of("gid", "s"), Map.of("gid", "eu-t"))),
                    "query?gid=s", Map.of("transaction", Map.of("gid", "s", "trans_type", "saga", "status", "aborting",
                            "create_time", Instant.now().minusSeconds(3 * 3_600 + 30).toString()), "branches",
                            List.of(Map.of("op", "action", "url", "http://shop/sell", "bin_data", payload))),
                    "query?gid=eu-t",
                    Map.of("transaction", Map.of("gid", "eu-t", "trans_type", "tcc", "status", "succeed"),
                            "branches",
                            List.of(Map.of("op", "confirm", "url", "http://shop/pay", "bin_data", payload)))));

            assertThat(move(journal.context.settings().service(),
                    "keys: {key: {header: user}, merchant: {payload: shop}, domain: {gid: '^(eu)-'}}", "plan").out())
                    .contains("saga /sell has 1 transaction unfinished. The oldest, s, is aborting after 3 h",
                            "tcc /pay does not supply keys.merchant", "saga /sell does not supply keys.domain")
                    .doesNotContain("keys.key", "/sell does not supply keys.merchant",
                            "/pay does not supply keys.domain",
                            "/pay has");
        }
    }

    @Test
    void planNamesServicesWithoutInstances() throws Exception {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "unresolved", "")) {
            TestJournal.ENGINE.answers.putAll(Map.of(
                    "all?limit=1000&position=", Map.of("transactions", List.of(Map.of("gid", "m"))),
                    "query?gid=m", Map.of("transaction", Map.of("gid", "m", "trans_type", "msg"), "branches",
                            List.of(Map.of("op", "action", "url", "lb://stock/ship"))),
                    "/api/v1/migration/addresses",
                    Map.of("unresolved", List.of(Map.of("address", "lb://stock/ship", "message", "none")))));

            assertThat(move(journal.context.settings().service(), "", "plan").out())
                    .contains("missing: an instance of service:stock", "Checked 1 transaction of");
        }
    }

    @Test
    void settleValidatesAllGidsAndUsesTheOutcomeOfAnImportedTransaction() throws Exception {
        try (TestJournal journal = new TestJournal(Kind.POSTGRESQL, "settle", GATES)) {
            List<String> gids = journal.messages("dtm", 2, 0);
            journal.context.records().update(
                    "update holdfast_journal set state = 'VERIFYING', told = 'later', taken = 'submitted' where service = 'settle'");
            String[] command = {"settle", gids.getFirst(), gids.getLast(), "--reason", "reviewed"};
            String query = "/api/v1/transactions/~?gid=" + gids.getLast();

            TestJournal.ENGINE.answers.put(query, Map.of("state", "RUNNING"));
            assertThat(move("settle", GATES, command).out()).contains("undecided on holdfast");
            assertThat(journal.context.evidence().taken("dtm")).hasSize(2);

            TestJournal.ENGINE.answers.put(query, Map.of("state", "CONFIRMED"));
            assertThat(move("settle", GATES, command).code()).isZero();
            assertThat(journal.context.evidence().sql().rows(
                    "select state from holdfast_journal where service = 'settle' and upstream = 'holdfast' order by gid",
                    row -> row.getString(1))).containsExactly("ROLLED_BACK", "COMMITTED");
        }
    }
}
