package io.holdfast.seata.translation;

import io.holdfast.core.StoredValue;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/** An agent relies on the absence of an AT table for a lease, which the first writer waits out. Leases use the monotonic clock. Thread-safe. */
final class AtTableLeases {

    /** The agent's lease is a little shorter. */
    private static final long LEASE_MILLIS = 4_000;
    /** Only the wall clock dates a list from before a restart. This age is beyond any plausible error of that clock. */
    private static final long SETTLED_AGE_MILLIS = TimeUnit.DAYS.toMillis(1);
    /** An agent relies on the absence of all tables for a statement whose own are unknown. */
    private static final String ANY_TABLE = "";
    /** Tables that share a slot only wait for each other's leases. */
    private static final int SLOTS = 1 << 16;

    /** @param settledMillis the end of any lease that precedes this version of a list */
    private record Version(long number, long settledMillis) {}

    private final AtomicLongArray endsMillis = new AtomicLongArray(SLOTS);
    /** Has one entry per stored list. */
    private final Map<String, Version> versions = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;
    private final LongSupplier leaderSinceNanos;
    private final InstantSource wallClock;
    private final long startNanos;

    AtTableLeases(LongSupplier nanoTime, LongSupplier leaderSinceNanos, InstantSource wallClock) {
        this.nanoTime = nanoTime;
        this.leaderSinceNanos = leaderSinceNanos;
        this.wallClock = wallClock;
        startNanos = nanoTime.getAsLong();
    }

    void grant(String key, String table) {
        endsMillis.accumulateAndGet(slotOf(key, table), nowMillis() + LEASE_MILLIS, Math::max);
    }

    /** Returns when the leases end that were granted without knowledge of this list. */
    long observe(StoredValue list) {
        return versions.compute(list.key(), (key, known) -> {
            if (known != null && known.number() == list.version()) {
                return known;
            }
            boolean isSettled = known == null && wallClock.millis() - list.updatedWallMillis() > SETTLED_AGE_MILLIS;
            return new Version(list.version(), isSettled ? 0 : nowMillis() + LEASE_MILLIS);
        }).settledMillis();
    }

    /** How long a process may still assume that a table of the list is absent. The leases of an earlier leader are unknown. */
    long remainingMillis(StoredValue list, String table) {
        long latestMillis = Math.max(toMillis(leaderSinceNanos.getAsLong()) + LEASE_MILLIS,
                Math.max(endsMillis.get(slotOf(list.key(), table)), endsMillis.get(slotOf(list.key(), ANY_TABLE))));
        return Math.clamp(Math.min(latestMillis, observe(list)) - nowMillis(), 0, LEASE_MILLIS);
    }

    private long nowMillis() {
        return toMillis(nanoTime.getAsLong());
    }

    private long toMillis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - startNanos);
    }

    private static int slotOf(String key, String table) {
        return Math.floorMod(Objects.hash(key, table), SLOTS);
    }
}
