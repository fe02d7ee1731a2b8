package io.holdfast.bench;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.holdfast.bench.child.ChildMain;
import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.bench.measure.Figure;
import io.holdfast.bench.measure.Measured;
import io.holdfast.bench.measure.Rounds;
import io.holdfast.bench.process.ChildJvm;
import io.holdfast.bench.wire.Gids;
import io.holdfast.bench.wire.KeepAlive;
import io.holdfast.bench.wire.OpenConsoles;
import io.holdfast.bench.wire.Participants;
import io.holdfast.bench.wire.PerCaller;
import io.holdfast.bench.wire.SagaSubmitter;
import io.holdfast.bench.wire.SmallServer;
import io.holdfast.components.HoldfastServer;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The response times of the console's queries on a large archive, and the throughput that open consoles cost. */
final class ConsoleBench implements Benchmark {

    private static final int MAX_UNFINISHED = 10_000;
    private static final int CONSOLES = 10;
    private static final int CALLERS = 64;
    private static final int REPETITIONS = 5;
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final Duration PREPARE_LIMIT = Duration.ofMinutes(30);
    private static final String STUCK_SAGA = """
            {"gid":"stuck-%d","trans_type":"saga","retry_interval":3600,"payloads":["{}"],
             "steps":[{"action":"http://%s/pay","compensate":"http://%<s/refund"}]}""";

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        run.progress().say("writing " + run.transactions() + " finished transactions");
        try (ChildJvm history = run.child(ChildMain.Task.ORDER_HISTORY, run.newData("server"), run.transactions())) {
            history.await(PREPARE_LIMIT, Integer.class);
        }
        try (SmallServer busy = new SmallServer(() -> (target, body) -> "{\"dtm_result\":\"ONGOING\"}");
                HoldfastServer server = run.server("server");
                KeepAlive connection = new KeepAlive(server.address(), TIMEOUT_MILLIS)) {
            String target = "127.0.0.1:" + busy.address().getPort();
            beginStuck(connection, target, Math.min(MAX_UNFINISHED, run.transactions()));
            return List.of(queries(run, connection, target), throughput(run, server));
        }
    }

    private static void beginStuck(KeepAlive connection, String target, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            KeepAlive.Answer response = connection.post("/api/dtmsvr/submit",
                    String.format(Locale.ROOT, STUCK_SAGA, i, target));
            if (response.status() != 200) {
                throw new IOException("a Saga was not created: " + response);
            }
        }
    }

    private static BenchResult queries(Run run, KeepAlive connection, String target) throws IOException {
        Conditions conditions = run.conditions();
        double baseline = slowestMillis(connection, "transactions/stuck-0");
        Map<String, String> paths = new TreeMap<>(Map.of("overview", "overview", "audit", "audit",
                "newest", "transactions?order=newest&total=true",
                "target", "transactions?order=newest&total=true&target=" + target,
                "oldest_key", "transactions?order=newest&text=order-0",
                "label", "transactions?order=newest&label=user%3D42",
                "children", "transactions?order=newest&parent=stuck-0",
                "payload", "transactions/stuck-0/branches/01/payload", "participants", "participants"));
        Map<String, Object> details = new LinkedHashMap<>();
        double slowest = 0;
        for (Map.Entry<String, String> query : paths.entrySet()) {
            double millis = slowestMillis(connection, query.getValue());
            details.put(query.getKey() + "_ms", millis);
            slowest = Math.max(slowest, millis);
        }
        JsonMapper json = new JsonMapper();
        int unfinished = json.readTree(OpenConsoles.load(connection, "overview")).path("unfinished").asInt();
        details.put("unfinished", unfinished);
        details.put("searched_per_request",
                json.readTree(OpenConsoles.load(connection, "transactions?order=newest&text=absent"))
                        .at("/searched/transactions").asLong());
        return new BenchResult("console-queries", new Figure(baseline, "ms", "slowest lookup of one transaction"),
                new Figure(slowest, "ms",
                        String.format(Locale.ROOT, "slowest query with %,d archived and %,d unfinished transactions",
                                run.transactions(), unfinished)),
                slowest / baseline, details, conditions.ended());
    }

    /** Includes the first request, which finds no cache or index. */
    private static double slowestMillis(KeepAlive connection, String path) throws IOException {
        long slowestNanos = 0;
        for (int i = 0; i < REPETITIONS; i++) {
            long started = System.nanoTime();
            OpenConsoles.load(connection, path);
            slowestNanos = Math.max(slowestNanos, System.nanoTime() - started);
        }
        return slowestNanos / 1e6;
    }

    private static BenchResult throughput(Run run, HoldfastServer server) throws Exception {
        Conditions conditions = run.conditions();
        Gids gids = new Gids();
        try (Participants participants = new Participants();
                PerCaller<SagaSubmitter> callers = new PerCaller<>(CALLERS,
                        () -> participants.submitter(server.address()))) {
            Rounds.Workload sagas = plan -> Callers.run(plan, CpuTime.with(server.process()),
                    (caller, round) -> callers.of(caller).submitAndWait(gids.next()));
            Rounds rounds = Rounds.take(run.plan(CALLERS), sagas, plan -> {
                try (OpenConsoles consoles = new OpenConsoles(server.address(), CONSOLES)) {
                    Measured measured = sagas.take(plan);
                    consoles.requireRunning();
                    return measured;
                }
            }, run.progress());
            return BenchResult.ofRounds("console-open", "Sagas of " + CALLERS + " callers",
                    "the same with " + CONSOLES + " open consoles",
                    rounds, conditions.ended());
        }
    }
}
