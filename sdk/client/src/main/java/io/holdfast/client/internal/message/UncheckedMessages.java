package io.holdfast.client.internal.message;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The messages of this process whose commit check may still arrive here. A job that ends before it would leave them to its next run. Another
 * instance may get the check, so each message counts only for a short time. Thread-safe.
 */
final class UncheckedMessages {

    private final long patienceNanos;
    /** When each one stops counting, oldest first. */
    private final Map<String, Long> untilNanos = new LinkedHashMap<>();

    UncheckedMessages(Duration patience) {
        patienceNanos = patience.toNanos();
    }

    synchronized void add(String gid) {
        removeExpired();
        untilNanos.putIfAbsent(gid, System.nanoTime() + patienceNanos);
    }

    synchronized void checked(String gid) {
        if (untilNanos.remove(gid) != null && untilNanos.isEmpty()) {
            notifyAll();
        }
    }

    /** Returns when none is left, and at the latest after the patience. */
    synchronized void await() {
        long deadlineNanos = System.nanoTime() + patienceNanos;
        try {
            for (removeExpired(); !untilNanos.isEmpty() && System.nanoTime() - deadlineNanos < 0; removeExpired()) {
                TimeUnit.NANOSECONDS.timedWait(this, untilNanos.values().iterator().next() - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void removeExpired() {
        Iterator<Long> oldestFirst = untilNanos.values().iterator();
        while (oldestFirst.hasNext() && oldestFirst.next() - System.nanoTime() <= 0) {
            oldestFirst.remove();
        }
    }
}
