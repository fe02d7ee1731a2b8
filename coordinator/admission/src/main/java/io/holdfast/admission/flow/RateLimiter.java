package io.holdfast.admission.flow;

import io.holdfast.admission.settings.FlowRule;
import java.util.concurrent.TimeUnit;

/**
 * Enforces a {@code QPS} rule by assigning each begin a time slot, one interval after the previous one. A rule that does not queue may use
 * the free slots of the past second, which permits a burst. During warm-up the interval is longer.
 */
final class RateLimiter implements Limiter {

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Keeps the arithmetic from overflowing for tiny rates. */
    private static final long MAX_INTERVAL_NANOS = TimeUnit.DAYS.toNanos(365);
    private static final double COLD_FACTOR = 3;
    /** Demand is measured for at least this many cold intervals, so that a low rate is not mistaken for idleness. */
    private static final int MIN_WINDOW_INTERVALS = 4;
    /** Below this share of the cold rate, the limiter cools down. The margin absorbs jitter. */
    private static final double IDLE_SHARE = 0.9;
    /** Absorbs a burst, and bounds how long other begins are refused afterwards. */
    private static final long OVERDRAFT_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Lets a transaction send several messages under a very low rate. */
    private static final int MIN_OVERDRAFT_SLOTS = 10;

    private long lastSlotNanos;
    /** From 0 (cold) to 2. The full rate applies from 1; the rest is a reserve that bridges short pauses. */
    private double warmth;
    private long windowStartNanos;
    private long admittedInWindow;
    private long second;
    private long admittedInSecond;
    private long admittedInPreviousSecond;

    RateLimiter(long nowNanos) {
        lastSlotNanos = nowNanos - MAX_INTERVAL_NANOS;
        windowStartNanos = nowNanos;
    }

    /** Continues at the full rate, assuming that the previous leader used every slot up to its last begin. */
    void takeOver(long lastBeginNanos, long nowNanos) {
        lastSlotNanos = lastBeginNanos;
        warmth = 2;
        windowStartNanos = nowNanos;
        admittedInWindow = 0;
    }

    @Override
    public long delayNanos(FlowRule rule, long nowNanos) {
        if (rule.count() == 0) {
            return UNKNOWN_DELAY_NANOS;
        }
        coolDown(rule, nowNanos);
        return Math.max(0, untilNextSlot(rule, nowNanos));
    }

    @Override
    public boolean mayOverdraw(FlowRule rule, long nowNanos) {
        double interval = Math.min((double) MAX_INTERVAL_NANOS, SECOND_NANOS / rule.count());
        return delayNanos(rule, nowNanos) <= Math.max(OVERDRAFT_NANOS, (long) (MIN_OVERDRAFT_SLOTS * interval));
    }

    @Override
    public void charge(FlowRule rule, long nowNanos) {
        lastSlotNanos = nowNanos + untilNextSlot(rule, nowNanos);
        admittedInWindow++;
        advanceSecond(nowNanos);
        admittedInSecond++;
        // The mean interval of a warm-up is twice the final one, so the period holds half as many begins.
        warmth = Math.min(2, warmth + 2 / (warmUpSeconds(rule) * rule.count()));
    }

    @Override
    public long usage(long nowNanos) {
        advanceSecond(nowNanos);
        return admittedInPreviousSecond;
    }

    private void advanceSecond(long nowNanos) {
        long current = Math.floorDiv(nowNanos, SECOND_NANOS);
        if (current != second) {
            admittedInPreviousSecond = current == second + 1 ? admittedInSecond : 0;
            admittedInSecond = 0;
            second = current;
        }
    }

    /** Negative if the slot is in the past. */
    private long untilNextSlot(FlowRule rule, long nowNanos) {
        double slowdown = rule.controlBehavior().warmsUp() ? Math.max(1, COLD_FACTOR - (COLD_FACTOR - 1) * warmth) : 1;
        long interval = Math.min(MAX_INTERVAL_NANOS, (long) (slowdown * SECOND_NANOS / rule.count()));
        long burst = rule.controlBehavior().queues() ? 0 : Math.max(0, SECOND_NANOS - interval);
        return Math.max(lastSlotNanos - nowNanos + interval, -burst);
    }

    private void coolDown(FlowRule rule, long nowNanos) {
        double seconds = (double) (nowNanos - windowStartNanos) / SECOND_NANOS;
        double coldSlots = seconds * rule.count() / COLD_FACTOR;
        if (seconds < 1 || coldSlots < MIN_WINDOW_INTERVALS) {
            return;
        }
        if (admittedInWindow < (long) (coldSlots * IDLE_SHARE)) {
            warmth = Math.max(0, warmth - 2 * seconds / warmUpSeconds(rule));
        }
        windowStartNanos = nowNanos;
        admittedInWindow = 0;
    }

    private static int warmUpSeconds(FlowRule rule) {
        return Math.max(1, rule.warmUpPeriodSec());
    }
}
