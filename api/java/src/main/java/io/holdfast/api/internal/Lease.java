package io.holdfast.api.internal;

import java.util.concurrent.TimeUnit;

/**
 * The time in which a worker or an SDK participant may begin calls, on the monotonic clock of its own process. Immutable.
 * The server, the client and the simulator all use this class.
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
