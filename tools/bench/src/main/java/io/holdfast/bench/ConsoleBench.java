package io.holdfast.bench;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.holdfast.bench.child.ChildMain;
import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.bench.measure.Figure;
import io.holdfast.bench.measure.Goal;
import io.holdfast.bench.measure.Measured;
import io.holdfast.bench.measure.Turns;
import io.holdfast.bench.process.ChildJvm;
import io.holdfast.bench.process.ServerJvm;
import io.holdfast.bench.wire.Gids;
import io.holdfast.bench.wire.KeepAlive;
import io.holdfast.bench.wire.OpenConsoles;
import io.holdfast.bench.wire.Participants;
import io.holdfast.bench.wire.PerCaller;
import io.holdfast.bench.wire.SagaSubmitter;
import io.holdfast.bench.wire.SmallServer;
import java.io.IOException;
import java.nio.file.Path;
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
    private static final double MAX_MILLIS = 1_000;
    private static final double MIN_RATIO = 0.98;
    private static final Duration PREPARE_LIMIT = Duration.ofMinutes(30);
    private static final String STUCK_SAGA = """
            {"gid":"stuck-%d","trans_type":"saga","retry_interval":3600,"payloads":["{}"],
             "steps":[{"action":"http://%s/pay","compensate":"http://%<s/refund"}]}""";

    @Override
    public String name() {
        return "console";
    }

    @Override
    public String description() {
        return "response times of the console's queries on a large archive, and throughput with ten open consoles";
    }

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        Path data = run.workplace().newDirectory(name());
        run.progress().say("writing " + run.archived() + " finished transactions");
        try (ChildJvm history = run.child(ChildMain.ORDER_HISTORY, data.toString(), Integer.toString(run.archived()))) {
            history.await(PREPARE_LIMIT);
        }
        try (SmallServer busy = new SmallServer(() -> (target, body) -> "{\"dtm_result\":\"ONGOING\"}");
                ServerJvm server = run.server(data).awaitListening();
                KeepAlive connection = new KeepAlive(server.address(), TIMEOUT_MILLIS)) {
            String target = "127.0.0.1:" + busy.address().getPort();
            beginStuck(connection, target, Math.min(MAX_UNFINISHED, run.transactions()));
            return List.of(queries(run, connection, target), throughput(run, server));
        } finally {
            run.workplace().discard(data);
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
        Conditions conditions = Conditions.begin(run.workplace().path());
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
                                run.archived(), unfinished)),
                slowest / baseline, details, Goal.under("time", MAX_MILLIS, "ms", slowest), conditions.ended());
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

    private static BenchResult throughput(Run run, ServerJvm server) throws Exception {
        Conditions conditions = Conditions.begin(run.workplace().path());
        Gids gids = new Gids();
        try (Participants participants = new Participants();
                PerCaller<SagaSubmitter> callers = new PerCaller<>(CALLERS,
                        () -> participants.submitter(server.address()))) {
            Turns.Turn sagas = plan -> Callers.run(plan, CpuTime.ofThisProcess().and(server::cpuNanos),
                    (caller, round) -> callers.of(caller).submitAndWait(gids.next()));
            Turns turns = Turns.take(new Turns.Plan(CALLERS, run.seconds(), run.warmUpMillis()), sagas, plan -> {
                try (OpenConsoles consoles = new OpenConsoles(server.address(), CONSOLES)) {
                    Measured measured = sagas.take(plan);
                    consoles.requireRunning();
                    return measured;
                }
            }, run.progress());
            return BenchResult.ofTurns("console-open", "Sagas of " + CALLERS + " callers",
                    "the same with " + CONSOLES + " open consoles",
                    turns, Goal.ratioAtLeast(MIN_RATIO, turns.ratio()), conditions.ended());
        }
    }
}
