package io.holdfast.engine.lease;

import io.holdfast.core.Check;
import java.util.concurrent.TimeUnit;

/**
 * The durations that a coordinator and its workers agree on.
 *
 * @param leaseMillis how long an acknowledged ping lets its worker begin calls, from when it was sent
 * @param pingMillis  between two pings of a worker
 * @param graceMillis extra time for the worker's own timers before a call is given up
 */
public record LeaseTerms(int leaseMillis, int pingMillis, int graceMillis) {

    /** The terms that coordinators send to their workers. */
    public static final LeaseTerms USUAL = new LeaseTerms(4_000, 1_000, 500);

    public LeaseTerms {
        Check.that(pingMillis > 0 && leaseMillis > pingMillis && graceMillis >= 0, "terms of a lease: %s %s %s",
                leaseMillis, pingMillis, graceMillis);
    }

    /** A worker that is silent for this time gets no calls: it would only hand them back. */
    public long quietNanos() {
        return TimeUnit.MILLISECONDS.toNanos(leaseMillis) / 2;
    }

    /** A connection that is silent for this time is half-open. */
    public long silentNanos() {
        return TimeUnit.MILLISECONDS.toNanos(leaseMillis) * 2;
    }

    /**
     * How long after its sending a call is given up: it begins within a lease and ends within its timeout.
     *
     * @param timeoutMillis bound on the call itself
     */
    public long givenUpAfterNanos(int timeoutMillis) {
        return TimeUnit.MILLISECONDS.toNanos((long) leaseMillis + timeoutMillis + graceMillis);
    }
}
