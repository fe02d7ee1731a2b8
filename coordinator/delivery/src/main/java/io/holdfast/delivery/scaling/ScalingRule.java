package io.holdfast.delivery.scaling;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.DoublePredicate;

/**
 * Calculates the number of workers. It grows by half and shrinks by a quarter, and does not shrink soon after it had to grow: under a load
 * that comes in waves the workers stay. Pure: time comes with the samples. For one thread.
 */
public final class ScalingRule {

    /** Longer than the interval between samples, so that the oldest kept sample is older than the longest relevant period. */
    private static final long MARGIN_MILLIS = 5_000;
    /** After so long without a sample the earlier ones are no longer used. */
    private static final long PAUSE_MILLIS = MARGIN_MILLIS;

    private final ScalingBounds bounds;
    /** The samples of the longest relevant period. */
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private final long keptMillis;
    private long changedAtMillis = Long.MIN_VALUE;
    private long grewAtMillis = Long.MIN_VALUE;
    private long shrankAtMillis = Long.MIN_VALUE;
    private long holdMillis;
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

    public ScalingRule(ScalingBounds bounds) {
        this.bounds = bounds;
        this.wanted = bounds.least();
        this.minimum = bounds.least();
        this.holdMillis = bounds.firstHold().toMillis();
        this.keptMillis = Math.max(Math.max(millis(bounds.busyFor()), millis(bounds.busyCpuFor())),
                Math.max(millis(bounds.idleFor()), millis(bounds.idleCpuFor())));
    }

    private static long millis(Duration duration) {
        return duration.toMillis();
    }

    /** The present target. */
    public int wanted() {
        return wanted;
    }

    /** Sets the scheduled minimum, within the bounds. A higher one applies immediately; after a lower one the number shrinks as usual. */
    public void schedule(long atMillis, int workers) {
        minimum = Math.clamp(workers, bounds.least(), bounds.most());
        if (wanted < minimum) {
            change(atMillis, minimum);
        }
    }

    /** Continues from a number that another node has chosen. */
    public void adopt(long atMillis, int workers) {
        change(atMillis, Math.clamp(workers, minimum, bounds.most()));
    }

    /** Adds a sample. Samples come in order, at least one per second. */
    public void see(Sample sample) {
        if (!samples.isEmpty() && sample.atMillis - samples.getLast().atMillis > PAUSE_MILLIS) {
            samples.clear();
        }
        samples.add(sample);
        while (sample.atMillis - samples.element().atMillis > keptMillis + MARGIN_MILLIS) {
            samples.remove();
        }
        long now = sample.atMillis;
        if (wanted == 0 && bounds.most() > 0 && sample.waiting > 0) {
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
        return covers(now, bounds.busyFor()) && mean(now, bounds.busyFor()) > bounds.busyCalls()
                || covers(now, bounds.busyCpuFor())
                        && all(now, bounds.busyCpuFor(), load -> load > bounds.busyCpu());
    }

    private boolean isIdle(long now) {
        return covers(now, bounds.idleFor()) && mean(now, bounds.idleFor()) < bounds.idleCalls()
                && covers(now, bounds.idleCpuFor())
                && all(now, bounds.idleCpuFor(), load -> load < bounds.idleCpu());
    }

    private void grow(long now) {
        if (wanted >= bounds.most()) {
            return;
        }
        if (shrankAtMillis != Long.MIN_VALUE && now - shrankAtMillis <= 2 * holdMillis) {
            // Stopping a worker was a mistake.
            holdMillis = Math.min(millis(bounds.longestHold()), 2 * holdMillis);
        }
        change(now, Math.min(bounds.most(), wanted + Math.max(1, (wanted + 1) / 2)));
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
    private boolean covers(long now, Duration time) {
        return !samples.isEmpty() && now - samples.element().atMillis >= millis(time)
                && (changedAtMillis == Long.MIN_VALUE || now - changedAtMillis >= millis(time));
    }

    private double mean(long now, Duration time) {
        double sum = 0;
        int count = 0;
        for (Sample sample : samples) {
            if (now - sample.atMillis < millis(time)) {
                sum += sample.waiting;
                count++;
            }
        }
        return sum / count;
    }

    /** Whether all loads of the period satisfy the condition. An unknown load is negative, so it never prevents a reduction. */
    private boolean all(long now, Duration time, DoublePredicate isSuch) {
        for (Sample sample : samples) {
            if (now - sample.atMillis <= millis(time) && !isSuch.test(sample.cpuLoad)) {
                return false;
            }
        }
        return true;
    }
}
