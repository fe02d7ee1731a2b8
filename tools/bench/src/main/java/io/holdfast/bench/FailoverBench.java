package io.holdfast.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.Figure;
import io.holdfast.bench.measure.Median;
import io.holdfast.bench.wire.DtmWire;
import io.holdfast.bench.wire.KeepAlive;
import io.holdfast.bench.wire.SteadyClients;
import io.holdfast.bench.wire.SteadyClients.Period;
import io.holdfast.components.HoldfastServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The pause that clients of the followers see when the leader is stopped or killed. Baseline: the longest pause without a fault. */
final class FailoverBench implements Benchmark {
    private static final int NODES = 3;
    private static final int SECONDS_PER_ROUND = 3;
    /** Longer than the election timeout. */
    private static final Duration PERIOD = Duration.ofSeconds(3);
    private static final int PROBE_MILLIS = 5_000;

    private record Round(Period before, Period after) {}

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        Conditions conditions = run.conditions();
        List<HoldfastServer> nodes = HoldfastServer.startCluster(run.directory(), "node", run.serverOptions(), NODES);
        List<Round> stops = new ArrayList<>();
        List<Round> kills = new ArrayList<>();
        for (int left = Math.max(1, run.seconds() / SECONDS_PER_ROUND); left > 0; left--) {
            stops.add(round(run, nodes, Process::destroy));
            kills.add(round(run, nodes, Process::destroyForcibly));
            run.progress().say("pause after SIGTERM: " + stops.getLast().after().longestPause().toMillis()
                    + " ms, after SIGKILL: " + kills.getLast().after().longestPause().toMillis() + " ms");
        }
        Conditions ended = conditions.ended();
        return List.of(row("failover-stop", "SIGTERM", stops, ended), row("failover-kill", "SIGKILL", kills, ended));
    }

    private static Round round(Run run, List<HoldfastServer> nodes, Consumer<Process> fault) throws Exception {
        HoldfastServer leader = awaitLeader(nodes);
        Round round;
        try (SteadyClients clients = new SteadyClients(
                nodes.stream().filter(node -> !node.equals(leader)).map(HoldfastServer::address).toList())) {
            Thread.sleep(run.warmUpMillis());
            clients.endPeriod();
            Thread.sleep(PERIOD);
            Period before = clients.endPeriod();
            fault.accept(leader.process().process());
            Thread.sleep(PERIOD);
            round = new Round(before, clients.endPeriod());
        }
        leader.process().restart();
        return round;
    }

    private static HoldfastServer awaitLeader(List<HoldfastServer> nodes) throws IOException, InterruptedException {
        for (HoldfastServer node : nodes) {
            node.process().await(() -> {
                try (KeepAlive connection = new KeepAlive(node.address(), PROBE_MILLIS)) {
                    KeepAlive.Answer ready = connection.get("/health/ready");
                    if (ready.status() != 200) {
                        throw new IOException(ready.body());
                    }
                }
            });
        }
        for (HoldfastServer node : nodes) {
            try (DtmWire wire = new DtmWire(node.address())) {
                JsonNode view = new ObjectMapper().readTree(wire.cluster());
                if (view.path("leader").equals(view.path("node"))) {
                    return node;
                }
            }
        }
        throw new IOException("the leader changed without a fault: repeat the benchmark on an idle machine");
    }

    private static BenchResult row(String name, String signal, List<Round> rounds, Conditions conditions) {
        return BenchResult.ofFigures(name,
                new Figure(Median.of(rounds, round -> millis(round.before())), "ms",
                        "the longest pause without a fault"),
                new Figure(Median.of(rounds, round -> millis(round.after())), "ms", "the pause after " + signal),
                conditions)
                .with("turns", rounds.size())
                .with("requests", rounds.stream().mapToLong(round -> round.after().requests()).sum())
                .with("failed", rounds.stream().mapToLong(round -> round.after().failures()).sum());
    }

    private static double millis(Period period) {
        return period.longestPause().toNanos() / 1e6;
    }
}
