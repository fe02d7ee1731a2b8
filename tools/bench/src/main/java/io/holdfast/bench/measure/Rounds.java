package io.holdfast.bench.measure;

import io.holdfast.bench.process.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the baseline and Holdfast in alternating rounds, because the other load of the machine changes within seconds. The ratio is
 * the median of the ratios of adjacent rounds.
 * <p>
 * Before the first round both are warmed up until they no longer get faster: the time that the JVM's compilers need depends on the other
 * load of the machine.
 */
public final class Rounds {

    /** Short, because the other load changes. */
    private static final int ROUND_SECONDS = 3;
    /** After a pause of some seconds, caches and clock rate have to recover. */
    private static final int AGAIN_WARM_MILLIS = 500;
    private static final int WARM_UP_SLICES = 4;
    private static final int MOST_WARM_UP_SLICES = 20;
    private static final double FASTER = 1.05;
    /** A single slow slice may have been caused by other load. */
    private static final int SLICES_WITHOUT_GAIN = 3;

    private final List<Measured> baselineRounds = new ArrayList<>();
    private final List<Measured> holdfastRounds = new ArrayList<>();
    /** The rounds of a third candidate; empty if there is none. */
    private final List<Measured> others = new ArrayList<>();
    private int baselineWarmUpMillis;
    private int holdfastWarmUpMillis;

    /** Measures one round of a candidate. */
    public interface Workload {
        Measured take(Callers.Plan plan) throws Exception;
    }

    /**
     * The plan of the rounds.
     *
     * @param callers      side by side
     * @param seconds      for baseline and Holdfast each, in all rounds together
     * @param warmUpMillis the shortest warm-up; up to five times as long while the rate still grows
     */
    public record Plan(int callers, int seconds, int warmUpMillis) {
        int rounds() {
            return Math.max(1, seconds / ROUND_SECONDS);
        }
    }

    private Rounds() {
    }

    public static Rounds take(Plan plan, Workload baseline, Workload holdfast, Progress progress) throws Exception {
        return take(plan, baseline, holdfast, null, progress);
    }

    /** @param other a third candidate that alternates with the two, and is also compared with Holdfast; null for none */
    public static Rounds take(Plan plan, Workload baseline, Workload holdfast, @Nullable Workload other,
            Progress progress)
            throws Exception {
        Rounds rounds = new Rounds();
        rounds.baselineWarmUpMillis = warmUp(plan, baseline);
        rounds.holdfastWarmUpMillis = warmUp(plan, holdfast);
        progress.say(
                String.format(Locale.ROOT, "warmed up: baseline %,d ms, holdfast %,d ms", rounds.baselineWarmUpMillis,
                        rounds.holdfastWarmUpMillis));
        if (other != null) {
            warmUp(plan, other);
        }
        Callers.Plan one = new Callers.Plan(plan.callers, AGAIN_WARM_MILLIS, plan.seconds * 1_000 / plan.rounds());
        for (int round = 0; round < plan.rounds(); round++) {
            rounds.baselineRounds.add(counted(baseline, one));
            rounds.holdfastRounds.add(counted(holdfast, one));
            if (other != null) {
                rounds.others.add(counted(other, one));
            }
            progress.say(String.format(Locale.ROOT, "round %d of %d: baseline %,.0f/s, holdfast %,.0f/s, ratio %.2f",
                    round + 1, plan.rounds(), rounds.baselineRounds.get(round).opsPerSecond(),
                    rounds.holdfastRounds.get(round).opsPerSecond(), rounds.ratio(round)));
        }
        return rounds;
    }

    private static Measured counted(Workload workload, Callers.Plan plan) throws Exception {
        Measured measured = workload.take(plan);
        if (measured.opsPerSecond() == 0) {
            throw new IllegalStateException("no call completed within " + plan.millis() + " ms");
        }
        return measured;
    }

    /** Returns the duration. */
    private static int warmUp(Plan plan, Workload workload) throws Exception {
        int sliceMillis = Math.max(1, plan.warmUpMillis / WARM_UP_SLICES);
        double best = 0;
        int bestSlice = 0;
        for (int slice = 1;; slice++) {
            double rate = workload.take(new Callers.Plan(plan.callers, 0, sliceMillis)).opsPerSecond();
            if (rate > best * FASTER) {
                best = rate;
                bestSlice = slice;
            }
            if (slice >= MOST_WARM_UP_SLICES
                    || (slice >= WARM_UP_SLICES && slice - bestSlice >= SLICES_WITHOUT_GAIN)) {
                return slice * sliceMillis;
            }
        }
    }

    /** Combines rounds that were measured elsewhere; both lists have the same length. */
    public static Rounds of(List<Measured> baselineRounds, List<Measured> holdfastRounds) {
        Rounds rounds = new Rounds();
        rounds.baselineRounds.addAll(baselineRounds);
        rounds.holdfastRounds.addAll(holdfastRounds);
        return rounds;
    }

    private double ratio(int round) {
        return holdfastRounds.get(round).opsPerSecond() / baselineRounds.get(round).opsPerSecond();
    }

    public int count() {
        return holdfastRounds.size();
    }

    public int baselineWarmUpMillis() {
        return baselineWarmUpMillis;
    }

    public int holdfastWarmUpMillis() {
        return holdfastWarmUpMillis;
    }

    public double ratio() {
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < count(); round++) {
            ratios.add(ratio(round));
        }
        return Median.of(ratios);
    }

    /** Holdfast's CPU time per operation relative to the baseline's, as the median of neighbouring rounds. */
    public double cpuRatio() {
        return Median.of(IntStream.range(0, count())
                .mapToObj(round -> holdfastRounds.get(round).cpuMicrosPerOp()
                        / baselineRounds.get(round).cpuMicrosPerOp())
                .toList());
    }

    public Measured baseline() {
        return median(baselineRounds);
    }

    public Measured holdfast() {
        return median(holdfastRounds);
    }

    /** The median round of the third candidate. */
    public Measured other() {
        return median(others);
    }

    /** The ratio of Holdfast to the third candidate, calculated like {@link #ratio}. */
    public double ratioToOther() {
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < count(); round++) {
            ratios.add(holdfastRounds.get(round).opsPerSecond() / others.get(round).opsPerSecond());
        }
        return Median.of(ratios);
    }

    private static Measured median(List<Measured> rounds) {
        return new Measured(Median.of(rounds, Measured::opsPerSecond), Median.of(rounds, Measured::p50Micros),
                Median.of(rounds, Measured::p99Micros), Median.of(rounds, Measured::p999Micros),
                Median.of(rounds, Measured::cpuMicrosPerOp));
    }
}
