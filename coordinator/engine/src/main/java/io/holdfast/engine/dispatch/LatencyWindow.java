package io.holdfast.engine.dispatch;

import io.holdfast.engine.CallHistory.Latency;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A histogram of durations over a sliding window of intervals. Percentiles are at most 6 % too low. Not thread-safe. */
final class LatencyWindow {

    /** Sixteen buckets for each power of two. */
    private static final int PRECISION_BITS = 4;
    /** About 17 minutes; longer calls count as this. */
    private static final int MAX_MILLIS = (1 << 20) - 1;

    private final int[][] intervals;
    private int current;
    private int samples;

    LatencyWindow(int intervalCount) {
        intervals = new int[intervalCount][bucketOf(MAX_MILLIS) + 1];
    }

    void add(int millis) {
        intervals[current][bucketOf(Math.min(millis, MAX_MILLIS))]++;
        samples++;
    }

    /** Starts a new interval and drops the oldest. */
    void slide() {
        current = (current + 1) % intervals.length;
        if (samples > 0) {
            samples -= Arrays.stream(intervals[current]).sum();
            Arrays.fill(intervals[current], 0);
        }
    }

    /** Returns null if the window is empty. */
    @Nullable
    Latency summary(long endWallMillis) {
        return samples == 0 ? null : new Latency(endWallMillis, samples, percentile(50), percentile(95));
    }

    private int percentile(int percent) {
        long remaining = Math.ceilDiv((long) samples * percent, 100);
        int bucket = -1;
        while (remaining > 0) {
            bucket++;
            for (int[] interval : intervals) {
                remaining -= interval[bucket];
            }
        }
        int shift = Math.max(0, (bucket >> PRECISION_BITS) - 1);
        return (bucket - (shift << PRECISION_BITS)) << shift;
    }

    private static int bucketOf(int millis) {
        int shift = Math.max(0, Integer.SIZE - 1 - Integer.numberOfLeadingZeros(millis) - PRECISION_BITS);
        return (shift << PRECISION_BITS) + (millis >> shift);
    }
}
