package io.holdfast.router.internal;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Opens for one second after three consecutive failures to begin, so that new requests skip the engine. Thread-safe. */
public final class CircuitBreaker {

    private static final int IN_A_ROW = 3;
    private static final long NANOS = TimeUnit.SECONDS.toNanos(1);

    private final AtomicInteger failures = new AtomicInteger();
    private volatile long sinceNanos = System.nanoTime() - NANOS;

    public void failed() {
        if (failures.incrementAndGet() >= IN_A_ROW) {
            sinceNanos = System.nanoTime();
        }
    }

    public void worked() {
        if (failures.get() != 0) {
            failures.set(0);
        }
    }

    public boolean isOpen() {
        return System.nanoTime() - sinceNanos < NANOS;
    }
}
