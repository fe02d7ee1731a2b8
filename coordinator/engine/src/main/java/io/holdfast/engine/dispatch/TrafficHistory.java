package io.holdfast.engine.dispatch;

import io.holdfast.engine.CallHistory.Attempt;
import io.holdfast.engine.CallHistory.AttemptResult;
import io.holdfast.engine.CallHistory.Latency;
import io.holdfast.engine.CallHistory.Minute;
import io.holdfast.engine.CallHistory.Traffic;
import io.holdfast.engine.CallHistory.Trend;
import io.holdfast.engine.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The calls to one participant in the last hour, in intervals of ten seconds. Not thread-safe.
 * <p>
 * The latency baseline is the fastest minute instead of the one an hour ago. It therefore exists ten seconds after the first calls, and a
 * slowdown does not become the baseline until it has lasted an hour.
 */
final class TrafficHistory {

    private static final long INTERVAL_NANOS = 10_000_000_000L;
    private static final int PER_MINUTE = 6;
    private static final int INTERVALS = 60 * PER_MINUTE;
    /** With three samples, a single outlier is not the median. */
    private static final int MIN_SAMPLES = 3;
    /** A slowdown exceeds both the jitter of a busy machine and the error of the histogram. */
    private static final int SLOWER_BY_MILLIS = 500;
    private static final double SLOWER_BY_FACTOR = 1.1;

    private final Clock clock;
    private final int[] calls = new int[INTERVALS];
    private final int[] failed = new int[INTERVALS];
    /** For each past interval, the minute that ended with it. */
    private final @Nullable Latency[] latencies = new Latency[INTERVALS];
    private final LatencyWindow lastMinute = new LatencyWindow(PER_MINUTE);
    private int current;
    private long currentEndNanos;
    private long lastCallNanos;
    private @Nullable Attempt last;
    private long failingSinceWallMillis;

    TrafficHistory(Clock clock) {
        this.clock = clock;
        this.currentEndNanos = clock.nanos() + INTERVAL_NANOS;
    }

    void add(Attempt attempt, boolean hasFailed, long nowNanos) {
        advance(nowNanos);
        last = attempt;
        lastCallNanos = nowNanos;
        calls[current]++;
        if (hasFailed) {
            failed[current]++;
            failingSinceWallMillis = failingSinceWallMillis == 0 ? attempt.startWallMillis() : failingSinceWallMillis;
        } else {
            failingSinceWallMillis = 0;
        }
        // Errors and "ongoing" return without doing the work, and would make a baseline that no success can meet.
        if (hasFailed ? attempt.result() == AttemptResult.TIMED_OUT : attempt.result() != AttemptResult.ONGOING) {
            lastMinute.add(attempt.tookMillis());
        }
    }

    /** Whether the last call is more than an hour old. */
    boolean isExpired(long nowNanos) {
        return nowNanos - lastCallNanos > INTERVALS * INTERVAL_NANOS;
    }

    private void advance(long nowNanos) {
        while (nowNanos - currentEndNanos >= 0) {
            latencies[current] = lastMinute.summary(clock.wallMillis() - (nowNanos - currentEndNanos) / 1_000_000);
            lastMinute.slide();
            current = (current + 1) % INTERVALS;
            currentEndNanos += INTERVAL_NANOS;
            calls[current] = 0;
            failed[current] = 0;
            latencies[current] = null;
        }
    }

    Traffic summary() {
        advance(clock.nanos());
        Latency recent = lastMinute.summary(clock.wallMillis());
        List<Minute> minutes = new ArrayList<>();
        int index = current;
        do {
            int callCount = 0;
            int failedCount = 0;
            for (int i = 0; i < PER_MINUTE; i++) {
                index = (index + 1) % INTERVALS;
                callCount += calls[index];
                failedCount += failed[index];
            }
            minutes.add(new Minute(callCount, failedCount, index == current ? recent : latencies[index]));
        } while (index != current);
        Latency baseline = baseline();
        return new Traffic(last, failingSinceWallMillis, minutes, baseline, trend(recent, baseline));
    }

    private @Nullable Latency baseline() {
        return Arrays.stream(latencies).filter(Objects::nonNull).filter(minute -> minute.samples() >= MIN_SAMPLES)
                .min(Comparator.comparingInt(Latency::p50Millis).thenComparingInt(Latency::p95Millis)).orElse(null);
    }

    private static Trend trend(@Nullable Latency recent, @Nullable Latency baseline) {
        if (recent == null || recent.samples() < MIN_SAMPLES || baseline == null) {
            return Trend.UNKNOWN;
        }
        double threshold = Math.max(baseline.p50Millis() + SLOWER_BY_MILLIS, baseline.p50Millis() * SLOWER_BY_FACTOR);
        return recent.p50Millis() >= threshold ? Trend.SLOWER : Trend.NORMAL;
    }
}
