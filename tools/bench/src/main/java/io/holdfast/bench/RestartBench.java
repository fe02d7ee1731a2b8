package io.holdfast.bench;

import io.holdfast.bench.child.ChildMain;
import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.Figure;
import io.holdfast.bench.measure.Median;
import io.holdfast.bench.process.ChildJvm;
import io.holdfast.bench.wire.FirstDecision;
import io.holdfast.components.HoldfastServer;
import io.holdfast.components.WorkDirectory;
import io.holdfast.engine.EngineOptions.SnapshotOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The time from the start of the java process to the first durable decision: a TCC that was begun and submitted over HTTP, with both
 * requests acknowledged. The data directory comes from a killed process. It has very many unfinished transactions, and log entries that no
 * snapshot contains. Measured with a warm page cache and, as root, with an empty one. Baseline: the same with an empty data directory.
 */
final class RestartBench implements Benchmark {

    static final int ROUNDS = 3;

    /** The expected size of the log after the last snapshot: half of the threshold for a snapshot. */
    private static final long TAIL_BYTES = SnapshotOptions.DEFAULT.snapshotBytes() / 2;
    private static final Duration PREPARE_LIMIT = Duration.ofMinutes(20);
    private static final Path DROP_CACHES = Path.of("/proc/sys/vm/drop_caches");
    private static final int SPARE_TRANSACTIONS = 100_000;
    private static final String FULL = "full";

    private final int rounds;
    private final boolean alsoCold;

    /** @param alsoCold also measures after dropping the page cache of the whole machine, if that is permitted */
    RestartBench(int rounds, boolean alsoCold) {
        this.rounds = rounds;
        this.alsoCold = alsoCold;
    }

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        Conditions conditions = run.conditions();
        int tail = prepare(run);
        List<FirstDecision> empty = new ArrayList<>();
        List<FirstDecision> warm = new ArrayList<>();
        List<FirstDecision> cold = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            // A server refuses to start empty on a path that had a store.
            String name = "empty-" + round;
            run.newData(name);
            empty.add(start(run, name, "an empty directory"));
            WorkDirectory.delete(HoldfastServer.dataDirectory(run.directory(), name));
            warm.add(start(run, FULL, "page cache warm"));
            if (alsoCold && dropCaches()) {
                cold.add(start(run, FULL, "page cache dropped"));
            } else if (alsoCold && round == 0) {
                run.progress().say("dropping the page cache requires root; measuring with a warm cache only");
            }
        }
        Conditions ended = conditions.ended();
        List<BenchResult> results = new ArrayList<>();
        results.add(row(run, "restart", "page cache warm", empty, warm, ended).with("tail_transactions", tail));
        if (!cold.isEmpty()) {
            results.add(row(run, "restart-cold", "page cache dropped", empty, cold, ended).with("tail_transactions",
                    tail));
        }
        return results;
    }

    /** Returns the number of short transactions after the last snapshot. */
    private static int prepare(Run run) throws Exception {
        try (ChildJvm prepare = run.child(ChildMain.Task.RESTART_DATA, run.newData(FULL), run.transactions(),
                Math.min(TAIL_BYTES, run.transactions() * 32L))) {
            return prepare.await(PREPARE_LIMIT, Integer.class);
        }
    }

    private static FirstDecision start(Run run, String name, String how) throws Exception {
        try (HoldfastServer server = HoldfastServer.start(run.directory(), name,
                run.serverOptions("limits:", "  maxUnfinished: " + (run.transactions() + SPARE_TRANSACTIONS)))) {
            FirstDecision first = FirstDecision.await(server);
            run.progress().say(how + ": " + first);
            return first;
        }
    }

    private static boolean dropCaches() {
        try {
            new ProcessBuilder("sync").start().waitFor();
            Files.writeString(DROP_CACHES, "3");
            return true;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private BenchResult row(Run run, String name, String cache, List<FirstDecision> baseline,
            List<FirstDecision> holdfast, Conditions conditions) {
        double millis = Median.of(holdfast, FirstDecision::totalMillis);
        return BenchResult.ofFigures(name,
                new Figure(Median.of(baseline, FirstDecision::totalMillis), "ms",
                        "start to first decision, empty directory"),
                new Figure(millis, "ms", String.format(Locale.ROOT,
                        "the same with %,d unfinished transactions, %s", run.transactions(), cache)),
                conditions)
                .with("transactions", run.transactions())
                .with("port_open_ms", Median.of(holdfast, FirstDecision::portOpenMillis))
                .with("recovery_at_ms", Median.of(holdfast, FirstDecision::recoveryAtMillis))
                .with("recovered_ms", Median.of(holdfast, FirstDecision::recoveredMillis))
                .with("of_that_store_ms", Median.of(holdfast, FirstDecision::storeMillis))
                .with("of_that_log_ms", Median.of(holdfast, FirstDecision::logMillis))
                .with("cpu_ms", Median.of(holdfast, FirstDecision::cpuMillis))
                .with("floor_cpu_ms", Median.of(baseline, FirstDecision::cpuMillis))
                .with("first_decision_ms", Median.of(holdfast, FirstDecision::decisionMillis)).with("turns", rounds);
    }
}
