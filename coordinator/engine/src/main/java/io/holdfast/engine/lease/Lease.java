package io.holdfast.engine.lease;

import java.util.concurrent.TimeUnit;

/**
 * The time in which a worker may begin calls, on the monotonic clock of its own process. Immutable.
 *
 * @param fromNanos when the acknowledged ping was sent
 * @param millis    duration of the lease from then on
 */
public record Lease(long fromNanos, int millis) {

    /** Never valid. */
    public static final Lease NONE = new Lease(0, 0);

    /** Whether a call may begin at this time. */
    public boolean isValid(long nowNanos) {
        return millis > 0 && nowNanos - fromNanos < TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
