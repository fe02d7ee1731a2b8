package io.holdfast.bench;

import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.bench.measure.Rounds;
import io.holdfast.bench.wire.DtmWire;
import io.holdfast.bench.wire.Gids;
import io.holdfast.bench.wire.PerCaller;
import io.holdfast.components.HoldfastServer;
import java.util.ArrayList;
import java.util.List;

/**
 * Sagas of two steps without calls. Each is one request over dtm's HTTP interface that waits for the result, as in dtm's own benchmark. The
 * callers keep their HTTP/1.1 connections, and the server has its own JVM. Baseline: {@code /api/ping} of the same server, by the same client
 * with as many callers.
 */
final class DtmSagaBench implements Benchmark {

    static final List<Integer> CALLERS = List.of(1, 16, 64, 256);

    /** The server is warm by then; only the number of callers has changed. */
    private static final int LATER_WARM_UP_MILLIS = 1_000;

    private final List<Integer> callerCounts;

    DtmSagaBench(List<Integer> callerCounts) {
        this.callerCounts = List.copyOf(callerCounts);
    }

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        List<BenchResult> results = new ArrayList<>();
        try (HoldfastServer server = run.server("server")) {
            int warmUpMillis = run.warmUpMillis();
            for (int callers : callerCounts) {
                run.progress().say(callers + (callers == 1 ? " caller" : " callers"));
                results.add(measure(run, server, callers, warmUpMillis));
                warmUpMillis = Math.min(LATER_WARM_UP_MILLIS, warmUpMillis);
            }
        }
        return results;
    }

    private BenchResult measure(Run run, HoldfastServer server, int callers, int warmUpMillis) throws Exception {
        Conditions conditions = run.conditions();
        CpuTime cpu = CpuTime.with(server.process());
        Gids gids = new Gids();
        try (PerCaller<DtmWire> wires = new PerCaller<>(callers, () -> new DtmWire(server.address()))) {
            Rounds rounds = Rounds.take(new Rounds.Plan(callers, run.seconds(), warmUpMillis),
                    plan -> Callers.run(plan, cpu, (caller, round) -> wires.of(caller).ping()),
                    plan -> Callers.run(plan, cpu, (caller, round) -> wires.of(caller).sagaWithoutCalls(gids.next())),
                    run.progress());
            server.process().requireAlive();
            return BenchResult.ofRounds("dtm-saga-" + callers, "/api/ping, keep-alive HTTP/1.1, callers: " + callers,
                    "completed two-step Sagas, callers: " + callers, rounds, conditions.ended());
        }
    }
}
