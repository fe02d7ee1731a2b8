package io.holdfast.bench.measure;

import io.holdfast.bench.process.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures floor and product in turns, because the other load of the machine changes within seconds. The ratio is the median of the ratios
 * of neighbouring turns.
 * <p>
 * Before the first turn both are warmed up until they no longer get faster: the time that the JVM's compilers need depends on the other
 * load of the machine.
 */
public final class Turns {

    /** Short, because the other load changes. */
    private static final int TURN_SECONDS = 3;
    /** After a pause of some seconds, caches and clock rate have to recover. */
    private static final int AGAIN_WARM_MILLIS = 500;
    private static final int WARM_UP_SLICES = 4;
    private static final int MOST_WARM_UP_SLICES = 20;
    private static final double FASTER = 1.05;
    /** A single slow slice may have been caused by other load. */
    private static final int SLICES_WITHOUT_GAIN = 3;

    private final List<Measured> floors = new ArrayList<>();
    private final List<Measured> products = new ArrayList<>();
    /** The turns of a third candidate; empty if there is none. */
    private final List<Measured> others = new ArrayList<>();
    private int floorWarmUpMillis;
    private int productWarmUpMillis;

    /** One turn of a candidate. */
    public interface Turn {
        Measured take(Callers.Plan plan) throws Exception;
    }

    /**
     * The plan of the turns.
     *
     * @param callers      side by side
     * @param seconds      for floor and product each, in all turns together
     * @param warmUpMillis the shortest warm-up; up to five times as long while the rate still grows
     */
    public record Plan(int callers, int seconds, int warmUpMillis) {
        int turns() {
            return Math.max(1, seconds / TURN_SECONDS);
        }
    }

    private Turns() {
    }

    public static Turns take(Plan plan, Turn floor, Turn product, Progress progress) throws Exception {
        return take(plan, floor, product, null, progress);
    }

    /** @param other a third candidate that takes turns with the two, and is also compared with the product; null for none */
    public static Turns take(Plan plan, Turn floor, Turn product, @Nullable Turn other, Progress progress)
            throws Exception {
        Turns turns = new Turns();
        turns.floorWarmUpMillis = warmUp(plan, floor);
        turns.productWarmUpMillis = warmUp(plan, product);
        progress.say(String.format(Locale.ROOT, "warmed up: baseline %,d ms, holdfast %,d ms", turns.floorWarmUpMillis,
                turns.productWarmUpMillis));
        if (other != null) {
            warmUp(plan, other);
        }
        Callers.Plan one = new Callers.Plan(plan.callers, AGAIN_WARM_MILLIS, plan.seconds * 1_000 / plan.turns());
        for (int turn = 0; turn < plan.turns(); turn++) {
            turns.floors.add(counted(floor, one));
            turns.products.add(counted(product, one));
            if (other != null) {
                turns.others.add(counted(other, one));
            }
            progress.say(String.format(Locale.ROOT, "round %d of %d: baseline %,.0f/s, holdfast %,.0f/s, ratio %.2f",
                    turn + 1, plan.turns(), turns.floors.get(turn).opsPerSecond(),
                    turns.products.get(turn).opsPerSecond(), turns.ratio(turn)));
        }
        return turns;
    }

    private static Measured counted(Turn turn, Callers.Plan plan) throws Exception {
        Measured measured = turn.take(plan);
        if (measured.opsPerSecond() == 0) {
            throw new IllegalStateException("no call completed within " + plan.millis() + " ms");
        }
        return measured;
    }

    /** Returns the duration. */
    private static int warmUp(Plan plan, Turn turn) throws Exception {
        int sliceMillis = Math.max(1, plan.warmUpMillis / WARM_UP_SLICES);
        double best = 0;
        int bestSlice = 0;
        for (int slice = 1;; slice++) {
            double rate = turn.take(new Callers.Plan(plan.callers, 0, sliceMillis)).opsPerSecond();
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

    /** Combines turns that were measured elsewhere; both lists have the same length. */
    public static Turns of(List<Measured> floors, List<Measured> products) {
        Turns turns = new Turns();
        turns.floors.addAll(floors);
        turns.products.addAll(products);
        return turns;
    }

    private double ratio(int turn) {
        return products.get(turn).opsPerSecond() / floors.get(turn).opsPerSecond();
    }

    public int count() {
        return products.size();
    }

    public int floorWarmUpMillis() {
        return floorWarmUpMillis;
    }

    public int productWarmUpMillis() {
        return productWarmUpMillis;
    }

    public double ratio() {
        List<Double> ratios = new ArrayList<>();
        for (int turn = 0; turn < count(); turn++) {
            ratios.add(ratio(turn));
        }
        return Median.of(ratios);
    }

    /** The product's CPU time per operation relative to the floor's, as the median of neighbouring turns. */
    public double cpuRatio() {
        return Median.of(IntStream.range(0, count())
                .mapToObj(turn -> products.get(turn).cpuMicrosPerOp() / floors.get(turn).cpuMicrosPerOp()).toList());
    }

    public Measured floor() {
        return median(floors);
    }

    public Measured product() {
        return median(products);
    }

    /** The median turn of the third candidate. */
    public Measured other() {
        return median(others);
    }

    /** The ratio of the product to the third candidate, calculated like {@link #ratio}. */
    public double ratioToOther() {
        List<Double> ratios = new ArrayList<>();
        for (int turn = 0; turn < count(); turn++) {
            ratios.add(products.get(turn).opsPerSecond() / others.get(turn).opsPerSecond());
        }
        return Median.of(ratios);
    }

    private static Measured median(List<Measured> turns) {
        return new Measured(Median.of(turns, Measured::opsPerSecond), Median.of(turns, Measured::p50Micros),
                Median.of(turns, Measured::p99Micros), Median.of(turns, Measured::p999Micros),
                Median.of(turns, Measured::cpuMicrosPerOp));
    }
}
