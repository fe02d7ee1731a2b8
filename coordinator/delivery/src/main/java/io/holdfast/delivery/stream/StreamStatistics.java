package io.holdfast.delivery.stream;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the failures on all streams since this process started. Thread-safe. */
public final class StreamStatistics {

    private final AtomicLong lostCalls = new AtomicLong();
    private final AtomicLong handedBack = new AtomicLong();
    private final AtomicLong silentWorkers = new AtomicLong();

    void callLost() {
        lostCalls.incrementAndGet();
    }

    void callHandedBack() {
        handedBack.incrementAndGet();
    }

    void workerSilent() {
        silentWorkers.incrementAndGet();
    }

    /** Calls that got no response in time. */
    public long lostCalls() {
        return lostCalls.get();
    }

    /** Calls that were returned without being made. */
    public long handedBack() {
        return handedBack.get();
    }

    /** Streams that were closed because their pings had stopped. */
    public long silentWorkers() {
        return silentWorkers.get();
    }
}
