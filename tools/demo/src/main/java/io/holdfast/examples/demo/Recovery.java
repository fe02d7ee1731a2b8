package io.holdfast.examples.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Measures from each kill to the first durable decision after it. Thread-safe. */
final class Recovery {
    private final List<Long> recoveriesMillis = new ArrayList<>();
    private long killedAtNanos;
    private long goneAtNanos;
    private boolean isDown;

    /**
     * The coordinator has been killed.
     *
     * @param atNanos     when the signal was sent, by {@link System#nanoTime()}
     * @param goneAtNanos when the process had ended
     */
    synchronized void killed(long atNanos, long goneAtNanos) {
        killedAtNanos = atNanos;
        this.goneAtNanos = goneAtNanos;
        isDown = true;
    }

    /** A client has seen an order confirmed, which implies a durable decision. */
    synchronized void decided(long sentAtNanos) {
        // The old process may have answered requests that were sent before it ended.
        if (isDown && sentAtNanos - goneAtNanos >= 0) {
            recoveriesMillis.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killedAtNanos));
            isDown = false;
        }
    }

    synchronized boolean isDown() {
        return isDown;
    }

    synchronized List<Long> recoveriesMillis() {
        return List.copyOf(recoveriesMillis);
    }
}
