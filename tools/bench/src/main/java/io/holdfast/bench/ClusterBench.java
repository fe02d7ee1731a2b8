package io.holdfast.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.bench.child.SlowService;
import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.Figure;
import io.holdfast.bench.measure.ProcessUsage;
import io.holdfast.bench.wire.DtmWire;
import io.holdfast.components.HoldfastServer;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** The cost of an order in each process of a saturated cluster. Baseline: the rate that the participants' delay alone would allow. */
final class ClusterBench implements Benchmark {
    /** Enough for 12,800 orders a second at 80 ms each. */
    static final int CALLERS = 1_024;
    /** Six JVMs compile at the same time, so the load doubles in each of these steps. */
    private static final int WARM_UP_STEPS = 5;

    private static final int NODES = 3;

    private final int callers;

    ClusterBench(int callers) {
        this.callers = callers;
    }

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        // Fails early if this machine cannot measure it.
        ProcessUsage.of(Map.of());
        Conditions conditions = run.conditions();
        List<HoldfastServer> nodes = HoldfastServer.startCluster(run.directory(), "node", run.serverOptions(), NODES);
        for (HoldfastServer node : nodes) {
            node.awaitListening();
        }
        try (RemoteOrders orders = new RemoteOrders(run,
                nodes.stream().map(node -> node.url().toString()).collect(Collectors.joining(",")), callers)) {
            for (int left = WARM_UP_STEPS - 1; left >= 0; left--) {
                int some = Math.max(1, callers >> left);
                run.progress().say(String.format(Locale.ROOT, "warm-up with %d callers: %,.0f/s", some,
                        orders.closedLoop(some, run.seconds()).usefulPerSecond()));
            }
            Map<String, Long> roles = pidsByRole(nodes);
            Map<String, Long> pids = new LinkedHashMap<>(roles);
            pids.putAll(orders.pids());
            Map<String, ProcessUsage> before = ProcessUsage.of(pids);
            RemoteOrders.Round round = orders.closedLoop(callers, 2 * run.seconds());
            Map<String, ProcessUsage> used = ProcessUsage.of(pids);
            if (round.useful() == 0 || !roles.equals(pidsByRole(nodes))) {
                throw new IOException(
                        "the leader changed or no order succeeded: repeat the benchmark on an idle machine");
            }
            used.replaceAll((process, after) -> after.since(Objects.requireNonNull(before.get(process))));
            if (used.values().stream().anyMatch(usage -> usage.sentBytes() < 0 || usage.receivedBytes() < 0)) {
                throw new IOException(
                        "a connection closed and its traffic is unknown: repeat the benchmark on an idle machine");
            }
            BenchResult row = row(round, used, conditions.ended());
            for (Map.Entry<String, Long> node : roles.entrySet()) {
                row = row.with(node.getKey() + "_rss_mib", ProcessUsage.residentBytes(node.getValue()) >> 20);
            }
            return List.of(row);
        }
    }

    /** The process ids of {@code leader}, {@code follower1} and {@code follower2}. */
    private static Map<String, Long> pidsByRole(List<HoldfastServer> nodes) throws IOException {
        Map<String, Long> pids = new LinkedHashMap<>();
        int followers = 0;
        for (HoldfastServer node : nodes) {
            try (DtmWire wire = new DtmWire(node.address())) {
                JsonNode view = new ObjectMapper().readTree(wire.cluster());
                pids.put(view.path("leader").equals(view.path("node")) ? "leader" : "follower" + ++followers,
                        node.process().pid());
            }
        }
        return pids;
    }

    private BenchResult row(RemoteOrders.Round round, Map<String, ProcessUsage> used, Conditions conditions) {
        double orders = (double) round.useful();
        BenchResult row = BenchResult.ofFigures("cluster",
                new Figure(callers * 1_000.0 / (2 * SlowService.CALL_MILLIS), "/s",
                        "calculated: the callers wait only for one Try and one Confirm"),
                new Figure(round.usefulPerSecond(), "/s", "orders on three nodes, callers: " + callers), conditions)
                .with("p50_us", round.measured().p50Micros()).with("p99_us", round.measured().p99Micros())
                .with("cpu_us", used.values().stream().mapToLong(ProcessUsage::cpuNanos).sum() / 1e3 / orders)
                .with("orders", round.useful()).with("late_or_failed", round.others());
        for (Map.Entry<String, ProcessUsage> process : used.entrySet()) {
            String name = process.getKey();
            ProcessUsage usage = process.getValue();
            row = row.with(name + "_cpu_us", usage.cpuNanos() / 1e3 / orders)
                    .with(name + "_jit_us", usage.compilerNanos() / 1e3 / orders)
                    .with(name + "_disk_bytes", usage.diskBytes() / orders)
                    .with(name + "_sent_bytes", usage.sentBytes() / orders)
                    .with(name + "_received_bytes", usage.receivedBytes() / orders)
                    .with(name + "_thread", usage.busiestThread().name())
                    .with(name + "_thread_us", usage.busiestThread().cpuNanos() / 1e3 / orders);
        }
        return row;
    }
}
