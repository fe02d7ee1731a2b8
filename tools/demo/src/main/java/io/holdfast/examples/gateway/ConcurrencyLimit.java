package io.holdfast.examples.gateway;

import java.util.concurrent.TimeUnit;

/**
 * Limits the number of simultaneous orders. An order that takes longer than its client waits is wasted work. So the limit shrinks when
 * answers are late, and grows again when they are in time (additive increase, multiplicative decrease). Thread-safe.
 */
final class ConcurrencyLimit {
    static final int MOST = 500;
    /** As many as come while a coordinator that was killed starts again on a slow machine. */
    static final int FIRST = 200;
    /** Those that wait for the coordinator are no reason to refuse others. */
    static final int LEAST = 200;
    /** Less than a client's wait for an answer, which is 3 s. */
    static final long IN_TIME_NANOS = TimeUnit.MILLISECONDS.toNanos(2_000);
    private static final double SHRINK = 0.95;

    private int taken;
    private double size = FIRST;

    /** Takes a place; false if there is none. */
    synchronized boolean tryEnter() {
        if (taken >= (int) size) {
            return false;
        }
        taken++;
        return true;
    }

    /** Frees the place after an order. */
    synchronized void leave(long tookNanos) {
        taken--;
        size = tookNanos > IN_TIME_NANOS ? Math.max(LEAST, size * SHRINK) : Math.min(MOST, size + 1);
    }

    /** Frees a place that was not used. */
    synchronized void leaveUnused() {
        taken--;
    }

    /** The present limit. */
    synchronized int size() {
        return (int) size;
    }
}
