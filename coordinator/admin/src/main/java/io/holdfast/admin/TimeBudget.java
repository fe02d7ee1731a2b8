package io.holdfast.admin;

import java.time.Duration;

/** The time for which one request may keep reading pages. Afterwards it returns a partial result and says so. */
public final class TimeBudget {

    /** Leaves time for the last page and the response within one second. */
    private static final Duration OF_REQUEST = Duration.ofMillis(400);

    private final long endNanos;

    public TimeBudget(Duration duration) {
        endNanos = System.nanoTime() + duration.toNanos();
    }

    public static TimeBudget ofRequest() {
        return new TimeBudget(OF_REQUEST);
    }

    public boolean isSpent() {
        return System.nanoTime() - endNanos >= 0;
    }
}
