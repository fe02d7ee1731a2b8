package io.holdfast.admission.flow;

import io.holdfast.engine.dispatch.CallQueue;

/**
 * Decides from samples of one queue whether it is overloaded, and which share of new work it can take. The delay is the length divided by
 * the completion rate.
 * <p>
 * As in CoDel, only a standing delay counts: one sample below the target discards the evidence. The queue must also keep growing while work
 * completes. That excludes a fixed number of callers, a pause, an outage and the backlog after it. One thread at a time adds samples, and
 * any thread reads.
 */
final class QueueDelay {
    private static final long PERIOD_NANOS = 500_000_000;
    /** Shorter queues are normal in front of a cold JVM. */
    private static final int MIN_WAITING = 256;
    /** In front of a slow participant, calls would time out before so many wait. */
    private static final int MIN_WAITING_IF_SLOW = 64;
    private static final long SLOW_NANOS = 1_000_000_000;
    /** An overload ends after this time below the target. */
    private static final long CALM_NANOS = 5_000_000_000L;
    /** Samples are taken only while there is traffic. */
    private static final long STALE_NANOS = 1_000_000_000;
    /** The admitted share falls linearly, and is 0 at this multiple of the target. A hard threshold would oscillate. */
    private static final int CLOSED_AT = 4;

    private final long targetNanos;
    private final int periodsNeeded;
    private final int fullAt;
    private long periodStartNanos;
    private long completed;
    private double perNano;
    private int highWater;
    private int evidence;
    private long lateAtNanos;
    private volatile long sampledAtNanos;
    private volatile double share = 1;

    /**
     * @param periodsNeeded half seconds of growth that prove an overload
     * @param fullAt        a length that counts as growth, because further work waits where it cannot be seen
     */
    QueueDelay(long targetNanos, int periodsNeeded, int fullAt, long nowNanos) {
        this.targetNanos = targetNanos;
        this.periodsNeeded = periodsNeeded;
        this.fullAt = fullAt;
        this.periodStartNanos = nowNanos;
        this.sampledAtNanos = nowNanos;
    }

    void add(CallQueue sample, long nowNanos) {
        completed += sample.completed();
        if (nowNanos - lateAtNanos > CALM_NANOS) {
            evidence = 0;
        }
        if (nowNanos - periodStartNanos >= PERIOD_NANOS) {
            endPeriod(sample.waiting(), nowNanos);
        }
        int interactive = sample.waiting() - sample.background();
        double targets = perNano > 0 && interactive > sample.background() ? interactive / perNano / targetNanos : 0;
        if (targets > 1) {
            lateAtNanos = nowNanos;
        } else if (evidence < periodsNeeded) {
            evidence = 0;
            highWater = sample.waiting();
        }
        share = evidence < periodsNeeded ? 1 : Math.clamp((CLOSED_AT - targets) / (CLOSED_AT - 1), 0, 1);
        sampledAtNanos = nowNanos;
    }

    private void endPeriod(int waiting, long nowNanos) {
        double latest = (double) completed / (nowNanos - periodStartNanos);
        perNano = perNano == 0 ? latest : (perNano + latest) / 2;
        boolean hasGrown = waiting > highWater + perNano * targetNanos;
        if (hasGrown) {
            highWater = waiting;
        }
        if (completed > 0 && waiting >= Math.clamp(perNano * SLOW_NANOS, MIN_WAITING_IF_SLOW, MIN_WAITING)
                && (hasGrown || waiting >= fullAt)) {
            evidence = Math.min(periodsNeeded, evidence + 1);
        }
        completed = 0;
        periodStartNanos = nowNanos;
    }

    /** Whether it is overloaded or on the way there. Called by the sampling thread. */
    boolean isUnderPressure() {
        return evidence > 0;
    }

    /** From 0 to 1. */
    double admittedShare(long nowNanos) {
        return nowNanos - sampledAtNanos > STALE_NANOS ? 1 : share;
    }
}
