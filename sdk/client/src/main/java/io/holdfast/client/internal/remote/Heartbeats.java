package io.holdfast.client.internal.remote;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Tells the coordinator that this process knows about its undecided transactions, so that long ones are not marked for attention. Short ones
 * need no heartbeat. Thread-safe.
 */
final class Heartbeats {

    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MOST = 1_000;

    private final Map<String, Open> open = new ConcurrentHashMap<>();
    private final Function<List<String>, List<String>> sender;
    private final LongSupplier clock;
    private long lastNanos;

    private record Open(long beganNanos, long deadlineNanos) {}

    /**
     * @param sender returns those that are not undecided any more
     * @param clock  in nanoseconds
     */
    Heartbeats(Function<List<String>, List<String>> sender, LongSupplier clock) {
        this.sender = sender;
        this.clock = clock;
        this.lastNanos = clock.getAsLong();
    }

    void begun(String gid, Duration deadline) {
        open.put(gid, new Open(clock.getAsLong(), deadline.toNanos()));
    }

    void decided(String gid) {
        open.remove(gid);
    }

    /** Called each second, by one thread. */
    void beat() {
        long now = clock.getAsLong();
        if (now - lastNanos < EVERY_NANOS) {
            return;
        }
        lastNanos = now;
        open.values().removeIf(one -> now - one.beganNanos > one.deadlineNanos);
        List<String> gids = new ArrayList<>();
        open.forEach((gid, one) -> {
            if (now - one.beganNanos > EVERY_NANOS) {
                gids.add(gid);
            }
        });
        for (int from = 0; from < gids.size(); from += MOST) {
            sender.apply(gids.subList(from, Math.min(gids.size(), from + MOST))).forEach(open::remove);
        }
    }
}
