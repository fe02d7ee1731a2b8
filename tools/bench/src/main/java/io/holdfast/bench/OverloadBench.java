package io.holdfast.bench;

import io.holdfast.bench.measure.BenchResult;
import io.holdfast.bench.measure.Conditions;
import io.holdfast.bench.measure.Figure;
import io.holdfast.bench.measure.OpenLoop;
import io.holdfast.bench.measure.OpenLoop.Result;
import io.holdfast.bench.measure.ProcessUsage;
import io.holdfast.components.HoldfastServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Offers a server with default settings twice the load that its participants sustain. Baseline: the peak in a closed loop. */
final class OverloadBench implements Benchmark {
    /** At most 800 orders a second, which leaves the load generator enough processor time to offer twice as many. */
    static final int SLOTS = 32;
    private static final int CALLERS_PER_SLOT = 6;
    private static final int PEAK_ROUNDS = 4;
    private static final int MAX_ROUND_SECONDS = 10;
    private static final int SAMPLES = 15;

    private final int slots;

    private record Sample(int seconds, long useful, long perSecond, long residentMib) {}

    OverloadBench(int slots) {
        this.slots = slots;
    }

    @Override
    public List<BenchResult> run(Run run) throws Exception {
        Conditions conditions = run.conditions();
        try (HoldfastServer server = run.server("server");
                RemoteOrders orders = new RemoteOrders(run, server.url().toString(), slots)) {
            double peak = peak(run, orders);
            OpenLoop load = new OpenLoop();
            List<Sample> samples = new ArrayList<>();
            load.run((int) Math.ceil(2 * peak), run.seconds(), orders::place, seconds -> {
                if (seconds % Math.ceilDiv(run.seconds(), SAMPLES) == 0 || seconds == run.seconds()) {
                    Sample sample = sample(samples, seconds, load.count(Result.USEFUL), server);
                    samples.add(sample);
                    run.progress()
                            .say(String.format(Locale.ROOT,
                                    "%d s: %,d/s, %d MiB; in all %,d refused, %,d late or failed",
                                    seconds, sample.perSecond, sample.residentMib, load.count(Result.REFUSED),
                                    load.count(Result.FAILED)));
                }
            });
            return List.of(row(peak, load, samples, conditions.ended()));
        }
    }

    private double peak(Run run, RemoteOrders orders) throws IOException, InterruptedException {
        double peak = 0;
        for (int round = 0; round < PEAK_ROUNDS; round++) {
            peak = Math.max(peak, orders
                    .closedLoop(CALLERS_PER_SLOT * slots, Math.min(MAX_ROUND_SECONDS, run.seconds()))
                    .usefulPerSecond());
            run.progress().say(String.format(Locale.ROOT, "peak so far: %,.0f/s", peak));
        }
        if (peak == 0) {
            throw new IOException("no order succeeded in time: repeat the benchmark on an idle machine");
        }
        return peak;
    }

    private static Sample sample(List<Sample> earlier, int seconds, long useful, HoldfastServer server)
            throws IOException {
        server.process().requireAlive();
        Sample last = earlier.isEmpty() ? new Sample(0, 0, 0, 0) : earlier.getLast();
        return new Sample(seconds, useful, (useful - last.useful) / (seconds - last.seconds),
                ProcessUsage.residentBytes(server.process().pid()) >> 20);
    }

    private BenchResult row(double peak, OpenLoop load, List<Sample> samples, Conditions conditions) {
        double useful = (double) samples.getLast().useful / samples.getLast().seconds;
        return BenchResult
                .ofFigures("overload", new Figure(peak, "/s", "peak in a closed loop, slots per participant: " + slots),
                        new Figure(useful, "/s", "completed orders while twice the peak is offered"),
                        conditions)
                .with("p50_us", load.percentileMicros(Result.USEFUL, 50))
                .with("p99_us", load.percentileMicros(Result.USEFUL, 99))
                .with("refused", load.count(Result.REFUSED))
                .with("refusal_p50_us", load.percentileMicros(Result.REFUSED, 50))
                .with("refusal_p99_us", load.percentileMicros(Result.REFUSED, 99))
                .with("late_or_failed", load.count(Result.FAILED))
                .with("useful_per_s", samples.stream().map(Sample::perSecond).toList())
                .with("rss_mib", samples.stream().map(Sample::residentMib).toList());
    }
}
