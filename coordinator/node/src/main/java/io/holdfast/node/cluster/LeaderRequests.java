package io.holdfast.node.cluster;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the requests that this node serves as the leader. Their outcome would be unknown after a transfer of the leadership, so a leader
 * first admits no more and lets them finish. Thread-safe.
 */
final class LeaderRequests {

    private final AtomicInteger count = new AtomicInteger();
    private volatile boolean isClosed;

    /** Counts a request, unless this is closed. A request that has entered must {@linkplain #exit exit} once. */
    boolean enter() {
        // In this order, a thread that closes either sees the request or is seen by it.
        count.incrementAndGet();
        if (isClosed) {
            exit();
            return false;
        }
        return true;
    }

    void exit() {
        count.decrementAndGet();
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Admits no more requests, and blocks until those in progress are answered or the limit has passed. */
    void close(Duration limit) throws InterruptedException {
        isClosed = true;
        long start = System.nanoTime();
        while (count.get() > 0 && System.nanoTime() - start < limit.toNanos()) {
            Thread.sleep(1);
        }
    }

    void open() {
        isClosed = false;
    }
}
