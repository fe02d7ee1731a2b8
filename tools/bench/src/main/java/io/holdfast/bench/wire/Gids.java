package io.holdfast.bench.wire;

import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Ids that the caller creates, as dtm's clients do, so that the server has to look them up in its archive. Thread-safe. */
public final class Gids {

    private final String prefix = "bench-" + Long.toString(ThreadLocalRandom.current().nextLong(1L << 40), 36) + "-";
    private final AtomicLong next = new AtomicLong();

    public String next() {
        return prefix + next.incrementAndGet();
    }

    /** A random id without any order, like that of a client that uses UUIDs. */
    public static String random() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }
}
