package io.holdfast.tests.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.components.FreePort;
import io.holdfast.components.WorkDirectory;
import io.holdfast.examples.process.EmbeddedDatabase;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.testkit.component.MariaDbServer;
import io.holdfast.testkit.component.RedisServer;
import io.holdfast.tests.process.Cli;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.ServerProcess;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Transactions that a real dtm cannot finish end at Holdfast, each effect once, although the command that moves them is killed again and
 * again. {@code -Dholdfast.dtm=FILE} names the program.
 */
@Tag("nightly")
@SuppressWarnings("deprecation") // uses the router's implementation types
class TakeoverIT {

    private static final int EACH = Integer.getInteger("holdfast.transactions", 35);
    private static final int KILLS = 5;
    private static final Duration LIMIT = Duration.ofMinutes(6);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    private final AtomicBoolean isMended = new AtomicBoolean();
    /** What took effect, behind a fence: a repeated call does nothing, and neither does a compensation without its action. */
    private final Set<String> effects = ConcurrentHashMap.newKeySet();
    private final Map<String, Set<String>> expected = new HashMap<>();

    private int participate(Participant.Call call) {
        if (call.path().equals("/no")) {
            return 409;
        }
        if (call.path().equals("/down") && !isMended.get()) {
            return 500;
        }
        effects.add(call.gid() + " " + call.branchId() + " " + call.op());
        return 200;
    }

    private Process dtm(int port, Map<String, String> store) throws Exception {
        ProcessBuilder dtm = new ProcessBuilder(System.getProperty("holdfast.dtm")).directory(directory.toFile())
                .redirectErrorStream(true).redirectOutput(directory.resolve("dtm.txt").toFile());
        dtm.environment().putAll(Map.of("HTTP_PORT", Integer.toString(port), "GRPC_PORT",
                Integer.toString(FreePort.choose()), "JSON_RPC_PORT", Integer.toString(FreePort.choose()), "LOG_LEVEL",
                "warn"));
        dtm.environment().putAll(store);
        Process process = dtm.start();
        ServerProcess.neverOutlives(process);
        return process;
    }

    private void saga(Http dtm, String gid, String shop, List<String> effectsOfIt, String... paths) throws Exception {
        List<Object> steps = new ArrayList<>();
        List<Object> payloads = new ArrayList<>();
        for (int i = 0; i < paths.length; i += 2) {
            steps.add(Map.of("action", shop + paths[i], "compensate", shop + paths[i + 1]));
            payloads.add("{\"n\":" + i + "}");
        }
        assertThat(dtm.post("/api/dtmsvr/submit",
                Map.of("gid", gid, "trans_type", "saga", "steps", steps, "payloads", payloads)).status())
                .isEqualTo(200);
        expected.put(gid, Set.copyOf(effectsOfIt));
    }

    private void tcc(Http dtm, String gid, String shop) throws Exception {
        Map<String, Object> transaction = Map.of("gid", gid, "trans_type", "tcc");
        dtm.post("/api/dtmsvr/prepare", transaction);
        for (String branch : List.of("01", "02")) {
            Map<String, Object> register = new HashMap<>(transaction);
            register.putAll(Map.of("branch_id", branch, "data", "{}", "confirm",
                    shop + (branch.equals("01") ? "/down" : "/ok"), "cancel", shop + "/ok"));
            assertThat(dtm.post("/api/dtmsvr/registerBranch", register).status()).isEqualTo(200);
        }
        assertThat(dtm.post("/api/dtmsvr/submit", transaction).status()).isEqualTo(200);
        expected.put(gid, Set.of("01 confirm", "02 confirm"));
    }

    private void xa(Http dtm, String gid, String shop) throws Exception {
        Map<String, String> request = Map.of("gid", gid, "trans_type", "xa", "branch_id", "01", "url", shop + "/down");
        for (String endpoint : List.of("prepare", "registerBranch", "abort")) {
            assertThat(dtm.post("/api/dtmsvr/" + endpoint, request).status()).isEqualTo(200);
        }
        expected.put(gid, Set.of("01 rollback"));
    }

    private void message(Http dtm, String gid, String shop, boolean isPrepared) throws Exception {
        Map<String, Object> request = Map.of("gid", gid, "trans_type", "msg", "query_prepared", shop + "/down", "steps",
                List.of(Map.of("action", shop + "/ok"), Map.of("action", shop + "/down")), "payloads",
                List.of("{}", "{}"));
        assertThat(dtm.post("/api/dtmsvr/" + (isPrepared ? "prepare" : "submit"), request).status()).isEqualTo(200);
        expected.put(gid, isPrepared ? Set.of("00 msg", "01 action", "02 action") : Set.of("01 action", "02 action"));
    }

    private static long unfinished(Http engine) throws Exception {
        return new DtmClient(engine).unfinished().size();
    }

    private static void requireDtm() {
        assumeTrue(System.getProperty("holdfast.dtm") != null, "no dtm: name it with -Dholdfast.dtm=FILE");
    }

    @Test
    void whatDtmDoesNotFinishEndsAtHoldfast() throws Exception {
        requireDtm();
        takeOver(Map.of("STORE_DRIVER", "boltdb"));
    }

    @Test
    void soDoesWhatDtmHasInMariaDb() throws Exception {
        requireDtm();
        MariaDbServer.require();
        try (MariaDbServer server = MariaDbServer.start("--max-connections=600")) {
            String url = server.url("dtm");
            try (Connection connection = DriverManager.getConnection(url);
                    Statement statement = connection.createStatement()) {
                for (String table : DtmSchema.TABLES) {
                    statement.execute(table);
                }
            }
            takeOver(Map.of("STORE_DRIVER", "mysql", "STORE_HOST", "127.0.0.1", "STORE_USER", "root", "STORE_PORT",
                    Integer.toString(URI.create(url.substring("jdbc:".length())).getPort())));
        }
    }

    @Test
    void soDoesWhatDtmHasInRedis() throws Exception {
        requireDtm();
        RedisServer.require();
        try (RedisServer server = RedisServer.start()) {
            takeOver(Map.of("STORE_DRIVER", "redis", "STORE_HOST", "127.0.0.1", "STORE_PORT",
                    Integer.toString(server.port())));
        }
    }

    /** @param store where dtm keeps its transactions, as variables of its environment */
    private void takeOver(Map<String, String> store) throws Exception {
        int port = FreePort.choose();
        Http dtm = new Http("http://127.0.0.1:" + port, "");
        Process engine = dtm(port, store);
        try (WorkDirectory files = WorkDirectory.create();
                EmbeddedDatabase database = EmbeddedDatabase.start(files);
                Participant shop = new Participant(0, this::participate);
                ServerProcess holdfast = ServerProcess.start(directory.resolve("new"), FreePort.choose())) {
            holdfast.awaitListening();
            Eventually.holds("dtm answers", LIMIT, () -> {
                try {
                    return dtm.get("/api/ping").isSuccess();
                } catch (io.holdfast.router.engine.EngineException e) {
                    return false;
                }
            });
            PGSimpleDataSource journal = new PGSimpleDataSource();
            journal.setUrl(database.url("postgres"));
            try (Database tables = new Database(journal)) {
                for (String sql : tables.createTableSql()) {
                    tables.run(connection -> connection.createStatement().execute(sql));
                }
            }
            Files.writeString(directory.resolve("move.yaml"), """
                    service: order-service
                    journal: "%s"
                    old: {engine: "%s", flows: [/ok, /down]}
                    new: {engine: "%s"}
                    """.formatted(database.url("postgres"), dtm.url(), holdfast.url()));
            // No gid may be the prefix of another: dtm on BoltDB would lose its branches.
            for (int i = 10_000; i < 10_000 + EACH; i++) {
                saga(dtm, "forward-" + i, shop.url(), List.of("01 action", "02 action", "03 action"), "/ok", "/ok",
                        "/down", "/ok", "/ok", "/ok");
                saga(dtm, "back-" + i, shop.url(), List.of("01 action", "01 compensate"), "/ok", "/down", "/no", "/ok");
                tcc(dtm, "confirm-" + i, shop.url());
                xa(dtm, "xa-" + i, shop.url());
                message(dtm, "prepared-" + i, shop.url(), true);
                message(dtm, "submitted-" + i, shop.url(), false);
            }
            // dtm itself ends what is younger.
            Eventually.pass(125_000);

            Cli cli = new Cli(directory);
            String[] command = {"migrate", "takeover", "--do", "--callers-moved", "-f",
                    directory.resolve("move.yaml").toString()};
            Random random = new Random(1);
            for (int kill = 0; kill < KILLS; kill++) {
                Process takeover = cli.start(directory.resolve("out"), directory.resolve("err"), command);
                Eventually.pass(4_000 + random.nextInt(8_000));
                takeover.destroyForcibly().waitFor();
            }
            isMended.set(true);
            Eventually.holds("all are moved", LIMIT, () -> {
                Process takeover = cli.start(directory.resolve("out"), directory.resolve("err"), command);
                return takeover.waitFor() == 0 && unfinished(dtm) == 0;
            });
            Http fresh = new Http(holdfast.url(), "");
            Eventually.holds("all have ended at Holdfast", LIMIT, () -> unfinished(fresh) == 0);
            // Some dtm ends by itself meanwhile, under load not always with every compensation.
            for (String gid : List.copyOf(expected.keySet())) {
                if (fresh.get("/api/v1/transactions/" + gid).status() == 404) {
                    expected.remove(gid);
                }
            }
            assertThat(expected).as("moved").hasSizeGreaterThan(4 * EACH);
            switchOver(dtm, holdfast, shop);
        } finally {
            engine.destroyForcibly().waitFor();
        }
        expected.forEach((gid, wanted) -> {
            Set<String> seen = new HashSet<>();
            effects.stream().filter(effect -> effect.startsWith(gid + " ")).forEach(
                    effect -> seen.add(effect.substring(gid.length() + 1)));
            // A compensation without its action does nothing behind a fence.
            seen.removeIf(effect -> effect.endsWith("compensate")
                    && !seen.contains(effect.replace("compensate", "action")));
            assertThat(seen).as(gid).isEqualTo(wanted);
        });
    }

    /** Holdfast learns what finished on dtm, but not the failure that a takeover leaves there. */
    private void switchOver(Http dtm, ServerProcess holdfast, Participant shop) throws Exception {
        Map<String, Object> saga = Map.of("gid", "early-saga", "trans_type", "saga", "wait_result", true, "steps",
                List.of(Map.of("action", shop.url() + "/ok", "compensate", "")), "payloads", List.of("{}"));
        Map<String, Object> workflow = Map.of("gid", "early-workflow", "trans_type", "workflow", "custom_data",
                "{\"name\":\"order\"}");
        assertThat(dtm.post("/api/dtmsvr/submit", saga).status()).isEqualTo(200);
        dtm.post("/api/dtmsvr/prepareWorkflow", workflow);
        dtm.post("/api/dtmsvr/submit", Map.of("gid", "early-workflow", "trans_type", "workflow", "req_extra",
                Map.of("status", "succeed", "result", "NDI=")));

        // dtm reports its time in whole seconds, so these count as recent for up to one second.
        Eventually.pass(1_000);
        assertThat(new Cli(directory).start(directory.resolve("out"), directory.resolve("err"), "migrate", "switch",
                "--quiet=0s", "--gid-expiry=1d",
                "--from", dtm.url(), "--to", holdfast.url()).waitFor()).isZero();
        holdfast.sigkill();
        holdfast.startAgain();
        holdfast.awaitListening();

        Http fresh = new Http(holdfast.url(), "");
        assertThat(fresh.post("/api/dtmsvr/submit", saga).text()).contains("current status 'succeed'");
        assertThat(fresh.post("/api/dtmsvr/prepareWorkflow", workflow).text()).contains("NDI=");
        assertThat(new DtmClient(fresh).query("confirm-10000").transaction().status()).isEqualTo("succeed");
    }
}
