package io.holdfast.bench;

import io.holdfast.bench.child.IdleBranches;
import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.bench.measure.Rounds;
import io.holdfast.bench.wire.Gids;
import io.holdfast.bench.wire.NativeStream;
import io.holdfast.client.Holdfast;
import io.holdfast.components.HoldfastServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Two-branch TCCs of a Java service that implements both branches itself: begin, two Trys, decision, and the Confirms, which the server
 * calls. Baseline: the same transactions without participants, on a bare native stream.
 */
final class TccBench implements Benchmark {

    static final List<Integer> CALLERS = List.of(1, 256);
    /** The server is warm by then; only the number of callers has changed. */
    private static final int LATER_WARM_UP_MILLIS = 2_000;

    private final List<Integer> callerCounts;

    TccBench(List<Integer> callerCounts) {
        this.callerCounts = List.copyOf(callerCounts);
    }

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        List<BenchResult> results = new ArrayList<>();
        try (HoldfastServer server = run.server("server");
                NativeStream bare = new NativeStream(server.address());
                Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", server.url().toString()))) {
            Runnable order = IdleBranches.localOrders(holdfast);
            CpuTime cpu = CpuTime.with(server.process());
            int warmUpMillis = run.warmUpMillis();
            for (int callers : callerCounts) {
                Conditions conditions = run.conditions();
                Rounds rounds = Rounds.take(new Rounds.Plan(callers, run.seconds(), warmUpMillis),
                        plan -> Callers.run(plan, cpu, (caller, round) -> bare.transaction(Gids.random())),
                        plan -> Callers.run(plan, cpu, (caller, round) -> order.run()), run.progress());
                server.process().requireAlive();
                results.add(BenchResult.ofRounds("tcc-" + callers,
                        "two-branch TCCs without participants on one stream, callers: " + callers,
                        "the same with both participants called, by the client library, callers: " + callers, rounds,
                        conditions.ended()));
                warmUpMillis = Math.min(LATER_WARM_UP_MILLIS, warmUpMillis);
            }
        }
        return results;
    }
}
