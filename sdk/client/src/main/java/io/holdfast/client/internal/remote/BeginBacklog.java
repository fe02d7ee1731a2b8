package io.holdfast.client.internal.remote;

import io.holdfast.api.ErrorCode;
import io.holdfast.client.internal.link.RefusedException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Overload control for the begins that wait in this process, where the coordinator cannot see them: behind a full stream, or for a
 * processor. Only responses that keep arriving late prove an overload. That excludes a burst, an outage and a failover. Thread-safe.
 */
final class BeginBacklog {

    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STANDING_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** An overload ends after this time without a refusal. */
    private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** As for the coordinator's own queue. */
    private static final int MIN_WAITING = 1_024;
    /** Enough to fill the coordinator's batches. */
    private static final int MAX_WAITING_IN_OVERLOAD = 128;

    private final LongSupplier nanos;
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile boolean isLate;
    private volatile long lateSinceNanos;
    private volatile long overloadEndsNanos;

    BeginBacklog(LongSupplier nanos) {
        this.nanos = nanos;
        this.overloadEndsNanos = nanos.getAsLong();
    }

    /** @throws RefusedException without sending the begin, if it is part of the excess */
    <T> T send(Supplier<T> begin) {
        long sentNanos = nanos.getAsLong();
        if (sentNanos - overloadEndsNanos < 0 && waiting.get() >= MAX_WAITING_IN_OVERLOAD) {
            overloadEndsNanos = sentNanos + CALM_NANOS;
            throw new RefusedException(ErrorCode.OVERLOADED,
                    "this client is overloaded: it begins transactions faster than it receives their responses; retry later",
                    null);
        }
        waiting.incrementAndGet();
        try {
            T response = begin.get();
            responded(sentNanos, nanos.getAsLong());
            return response;
        } finally {
            waiting.decrementAndGet();
        }
    }

    private void responded(long sentNanos, long nowNanos) {
        if (nowNanos - sentNanos < LATE_NANOS) {
            isLate = false;
        } else if (!isLate) {
            lateSinceNanos = nowNanos;
            isLate = true;
        } else if (nowNanos - lateSinceNanos >= STANDING_NANOS && waiting.get() >= MIN_WAITING) {
            overloadEndsNanos = nowNanos + CALM_NANOS;
        }
    }
}
