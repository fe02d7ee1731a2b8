package io.holdfast.delivery.scaling;

import java.util.ArrayDeque;
import java.util.function.DoublePredicate;

/**
 * Calculates the number of workers. It grows by half and shrinks by a quarter, and does not shrink soon after it had to grow: under a load
 * that comes in waves the workers stay. Pure: time comes with the samples. For one thread.
 */
public final class ScalingRule {

    /** More waiting calls than this, on average over {@link #BUSY_MILLIS}, require more workers. */
    private static final int BUSY_CALLS = 50;
    private static final long BUSY_MILLIS = 10_000;
    /** Fewer waiting calls than this, on average over {@link #IDLE_MILLIS}, allow fewer workers if their processors are idle too. */
    private static final int IDLE_CALLS = 10;
    private static final long IDLE_MILLIS = 30_000;
    /** The processor load counts as busy or idle only if it stays beyond its threshold for this long, which is the longest period. */
    private static final long CPU_MILLIS = 60_000;
    private static final double BUSY_CPU = 0.8;
    private static final double IDLE_CPU = 0.3;
    /** How long no worker is stopped after one was started. It doubles when one has to be started soon after one was stopped. */
    private static final long FIRST_HOLD_MILLIS = 60_000;
    private static final long MAX_HOLD_MILLIS = 16 * FIRST_HOLD_MILLIS;
    /** Longer than the interval between samples, so that the oldest kept sample is older than the longest relevant period. */
    private static final long MARGIN_MILLIS = 5_000;
    /** After so long without a sample the earlier ones are no longer used. */
    private static final long PAUSE_MILLIS = MARGIN_MILLIS;

    private final int minWorkers;
    private final int maxWorkers;
    /** The samples of the longest relevant period. */
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private long changedAtMillis = Long.MIN_VALUE;
    private long grewAtMillis = Long.MIN_VALUE;
    private long shrankAtMillis = Long.MIN_VALUE;
    private long holdMillis = FIRST_HOLD_MILLIS;
    private int wanted;
    private int minimum;

    /**
     * One observation.
     *
     * @param atMillis time of a clock that never goes back
     * @param waiting  calls that wait for a free slot
     * @param cpuLoad  average load of the workers, 0 to 1; negative if unknown
     */
    public record Sample(long atMillis, int waiting, double cpuLoad) {}

    public ScalingRule(int minWorkers, int maxWorkers) {
        if (minWorkers < 0 || maxWorkers < minWorkers) {
            throw new IllegalArgumentException("workers: at least " + minWorkers + ", at most " + maxWorkers);
        }
        this.minWorkers = minWorkers;
        this.maxWorkers = maxWorkers;
        this.wanted = minWorkers;
        this.minimum = minWorkers;
    }

    /** The present target. */
    public int wanted() {
        return wanted;
    }

    /** Sets the scheduled minimum, within the bounds. A higher one applies immediately; after a lower one the number shrinks as usual. */
    public void schedule(long atMillis, int workers) {
        minimum = Math.clamp(workers, minWorkers, maxWorkers);
        if (wanted < minimum) {
            change(atMillis, minimum);
        }
    }

    /** Continues from a number that another node has chosen. */
    public void adopt(long atMillis, int workers) {
        change(atMillis, Math.clamp(workers, minimum, maxWorkers));
    }

    /** Adds a sample. Samples come in order, at least one per second. */
    public void see(Sample sample) {
        if (!samples.isEmpty() && sample.atMillis - samples.getLast().atMillis > PAUSE_MILLIS) {
            samples.clear();
        }
        samples.add(sample);
        while (sample.atMillis - samples.element().atMillis > CPU_MILLIS + MARGIN_MILLIS) {
            samples.remove();
        }
        long now = sample.atMillis;
        if (wanted == 0 && maxWorkers > 0 && sample.waiting > 0) {
            // Without any worker these calls would never be made.
            change(now, 1);
            grewAtMillis = now;
        } else if (isBusy(now)) {
            grow(now);
        } else if (isIdle(now)) {
            shrink(now);
        }
    }

    private boolean isBusy(long now) {
        return covers(now, BUSY_MILLIS) && mean(now, BUSY_MILLIS) > BUSY_CALLS
                || covers(now, CPU_MILLIS)
                        && all(now, CPU_MILLIS, load -> load > BUSY_CPU);
    }

    private boolean isIdle(long now) {
        return covers(now, IDLE_MILLIS) && mean(now, IDLE_MILLIS) < IDLE_CALLS
                && covers(now, CPU_MILLIS)
                && all(now, CPU_MILLIS, load -> load < IDLE_CPU);
    }

    private void grow(long now) {
        if (wanted >= maxWorkers) {
            return;
        }
        if (shrankAtMillis != Long.MIN_VALUE && now - shrankAtMillis <= 2 * holdMillis) {
            // Stopping a worker was a mistake.
            holdMillis = Math.min(MAX_HOLD_MILLIS, 2 * holdMillis);
        }
        change(now, Math.min(maxWorkers, wanted + Math.max(1, (wanted + 1) / 2)));
        grewAtMillis = now;
    }

    private void shrink(long now) {
        if (wanted > minimum && (grewAtMillis == Long.MIN_VALUE || now - grewAtMillis >= holdMillis)) {
            change(now, Math.max(minimum, wanted - (wanted + 3) / 4));
            shrankAtMillis = now;
        }
    }

    /** Earlier samples do not apply to the new number. */
    private void change(long now, int to) {
        wanted = to;
        changedAtMillis = now;
    }

    /** Whether there are samples for the whole period, and the number has not changed in it. */
    private boolean covers(long now, long periodMillis) {
        return !samples.isEmpty() && now - samples.element().atMillis >= periodMillis
                && (changedAtMillis == Long.MIN_VALUE || now - changedAtMillis >= periodMillis);
    }

    private double mean(long now, long periodMillis) {
        double sum = 0;
        int count = 0;
        for (Sample sample : samples) {
            if (now - sample.atMillis < periodMillis) {
                sum += sample.waiting;
                count++;
            }
        }
        return sum / count;
    }

    /** Whether all loads of the period satisfy the condition. An unknown load is negative, so it never prevents a reduction. */
    private boolean all(long now, long periodMillis, DoublePredicate condition) {
        for (Sample sample : samples) {
            if (now - sample.atMillis <= periodMillis && !condition.test(sample.cpuLoad)) {
                return false;
            }
        }
        return true;
    }
}
