package io.holdfast.router;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** After three begins in a row without an engine, new requests pass it over for a second. Thread-safe. */
final class Detour {

    private static final int IN_A_ROW = 3;
    private static final long NANOS = TimeUnit.SECONDS.toNanos(1);

    private final AtomicInteger failures = new AtomicInteger();
    private volatile long sinceNanos = System.nanoTime() - NANOS;

    void failed() {
        if (failures.incrementAndGet() >= IN_A_ROW) {
            sinceNanos = System.nanoTime();
        }
    }

    void worked() {
        if (failures.get() != 0) {
            failures.set(0);
        }
    }

    boolean isOpen() {
        return System.nanoTime() - sinceNanos < NANOS;
    }
}
