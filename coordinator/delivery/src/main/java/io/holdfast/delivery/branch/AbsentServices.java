package io.holdfast.delivery.branch;

import io.holdfast.api.internal.BranchAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Knows whether a branch that no connected service does may have one in a moment. After a start of the server or a change of the leader
 * the services connect one after the other, and a service that restarts is away for some seconds. Thread-safe.
 */
final class AbsentServices {

    /** How long services need to connect after the first one. */
    private static final long GATHERING_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** How long a service is expected back. */
    private static final long RESTART_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** Bounds the memory for names that are not used any more. */
    private static final int MOST = 10_000;

    private final LongSupplier nanos;
    private final Map<BranchAddress, Long> leftAtNanos = new HashMap<>();
    private int here;
    private long firstCameAtNanos;

    /** @param nanos the time, as {@link System#nanoTime} tells it */
    AbsentServices(LongSupplier nanos) {
        this.nanos = nanos;
    }

    synchronized void came() {
        if (here++ == 0) {
            firstCameAtNanos = nanos.getAsLong();
        }
    }

    /** @param branches those that the service did */
    synchronized void left(Collection<BranchAddress> branches) {
        if (leftAtNanos.size() >= MOST) {
            leftAtNanos.clear();
        }
        long now = nanos.getAsLong();
        branches.forEach(branch -> leftAtNanos.put(branch, now));
        here--;
    }

    synchronized boolean mayCome(BranchAddress branch) {
        long now = nanos.getAsLong();
        Long leftAt = leftAtNanos.get(branch);
        return here == 0 || now - firstCameAtNanos < GATHERING_NANOS || leftAt != null && now - leftAt < RESTART_NANOS;
    }
}
