package io.holdfast.seata.session;

import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Issues the positive, increasing numbers of xids and branches. Nodes start at random offsets within a millisecond. Thread-safe. */
public final class IdGenerator {

    private static final long EPOCH_MILLIS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
    private static final int OFFSET_BITS = 22;

    private final InstantSource clock;
    private final AtomicLong last = new AtomicLong();

    public IdGenerator(InstantSource clock) {
        this.clock = clock;
    }

    public long next() {
        long candidate = Math.max(0, clock.millis() - EPOCH_MILLIS) << OFFSET_BITS
                | ThreadLocalRandom.current().nextInt(1 << OFFSET_BITS);
        return last.updateAndGet(previous -> Math.max(previous + 1, candidate));
    }
}
