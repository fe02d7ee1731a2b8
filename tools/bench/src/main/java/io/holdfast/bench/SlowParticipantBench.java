package io.holdfast.bench;

import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.bench.measure.Figure;
import io.holdfast.bench.measure.Goal;
import io.holdfast.bench.measure.Measured;
import io.holdfast.bench.measure.Median;
import io.holdfast.bench.process.ServerJvm;
import io.holdfast.bench.wire.Gids;
import io.holdfast.bench.wire.Participants;
import io.holdfast.bench.wire.PerCaller;
import io.holdfast.bench.wire.SagaSubmitter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A thousand callers use a hundred participants, a Saga a second each. Floor: the latency while all participants are quick. Then one of them
 * takes a second for each call, and the others should not notice.
 */
final class SlowParticipantBench implements Benchmark {

    private static final int PLACES = 100;
    private static final int SLOW_MILLIS = 1_000;
    private static final int PERIOD_MILLIS = 1_000;
    private static final int TURNS = 5;
    private static final double MOST_RATIO = 1.2;
    private static final double MICROS_PER_MILLI = 1_000;

    private final int callersOfEach;

    /** @param callersOfEach of each participant */
    SlowParticipantBench(int callersOfEach) {
        this.callersOfEach = callersOfEach;
    }

    @Override
    public String name() {
        return "slow-participant";
    }

    @Override
    public String description() {
        return "Saga latency when one participant in a hundred is slow, compared with no slow participant";
    }

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        Conditions conditions = Conditions.begin(run.workplace().path());
        Path data = run.workplace().newDirectory(name());
        List<Participants> places = new ArrayList<>();
        List<Double> quick = new ArrayList<>();
        List<Double> beside = new ArrayList<>();
        int callers = (PLACES - 1) * callersOfEach;
        try (ServerJvm server = run.server(data).awaitListening();
                PerCaller<Participants> opened = new PerCaller<>(PLACES, Participants::new)) {
            for (int i = 0; i < PLACES; i++) {
                places.add(opened.of(i));
            }
            Callers.Plan plan = new Callers.Plan(callers, PERIOD_MILLIS, Math.max(1, run.seconds() / TURNS) * 1_000,
                    PERIOD_MILLIS);
            try (PerCaller<SagaSubmitter> sagas = submitters(places.subList(1, PLACES), server, callers);
                    PerCaller<SagaSubmitter> slow = submitters(places.subList(0, 1), server, callersOfEach)) {
                Callers.run(new Callers.Plan(callers, 0, run.warmUpMillis()), CpuTime.ofThisProcess(), call(sagas));
                for (int turn = 0; turn < TURNS; turn++) {
                    quick.add(p99(plan, sagas));
                    places.getFirst().delay(SLOW_MILLIS);
                    beside.add(besideSlow(plan, sagas, slow));
                    places.getFirst().delay(0);
                    run.progress()
                            .say(String.format(Locale.ROOT,
                                    "round %d of %d: p99 %.1f ms, with a slow participant %.1f ms",
                                    turn + 1, TURNS, quick.get(turn), beside.get(turn)));
                }
            }
            server.requireAlive();
        } finally {
            run.workplace().discard(data);
        }
        double ratio = Median.of(beside) / Median.of(quick);
        return List.of(BenchResult.ofFigures(name(),
                new Figure(Median.of(quick), "ms",
                        "p99 latency of two-step Sagas, " + callers + " callers at one Saga per second each"),
                new Figure(Median.of(beside), "ms", "the same while another participant takes a second for each call"),
                new Goal(String.format(Locale.ROOT, "ratio at most %.2f", MOST_RATIO), ratio <= MOST_RATIO),
                conditions.ended()));
    }

    private static PerCaller<SagaSubmitter> submitters(List<Participants> places, ServerJvm server, int callers)
            throws Exception {
        int[] next = {0};
        return new PerCaller<>(callers, () -> places.get(next[0]++ % places.size()).submitter(server.address()));
    }

    private static Callers.Call call(PerCaller<SagaSubmitter> sagas) {
        Gids gids = new Gids();
        return (caller, round) -> sagas.of(caller).submitAndWait(gids.next());
    }

    private static double p99(Callers.Plan plan, PerCaller<SagaSubmitter> sagas) throws Exception {
        Measured measured = Callers.run(plan, CpuTime.ofThisProcess(), call(sagas));
        return measured.p99Micros() / MICROS_PER_MILLI;
    }

    private double besideSlow(Callers.Plan plan, PerCaller<SagaSubmitter> sagas, PerCaller<SagaSubmitter> slow)
            throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        Callers.Call waiting = call(slow);
        try (ExecutorService others = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < callersOfEach; i++) {
                int caller = i;
                var unused = others.submit(() -> {
                    for (long round = 0; !isOver.get(); round++) {
                        waiting.make(caller, round);
                    }
                    return null;
                });
            }
            try {
                return p99(plan, sagas);
            } finally {
                isOver.set(true);
            }
        }
    }
}
