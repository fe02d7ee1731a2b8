package io.holdfast.client.internal.remote;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How long requests look for a node that takes them. It begins with the first one that finds none, so that an application with few requests
 * outlives a restart of its coordinator too. Before the first answer there is none: the coordinator may not exist. Thread-safe.
 */
final class Patience {

    private static final long MOST_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LongSupplier clock;
    private volatile long sinceNanos;
    private volatile boolean isSearching = true;

    /** @param clock in nanoseconds */
    Patience(LongSupplier clock) {
        this.clock = clock;
        this.sinceNanos = clock.getAsLong() - MOST_NANOS;
    }

    void answered() {
        isSearching = false;
    }

    /** Called when no node has taken a request. While it is over, requests fail at once. */
    boolean isOver() {
        long now = clock.getAsLong();
        if (!isSearching) {
            sinceNanos = now;
            isSearching = true;
        }
        return now - sinceNanos >= MOST_NANOS;
    }
}
