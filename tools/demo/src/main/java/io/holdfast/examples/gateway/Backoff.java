package io.holdfast.examples.gateway;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Growing pauses between attempts, up to a time limit. For one thread. */
public final class Backoff {
    /** Varies the pauses by up to a fifth, so that clients that failed together do not return together. */
    private static final long JITTER_PART = 5;

    private final long giveUpAtNanos;
    private final long longestMillis;
    private long nextMillis;

    /**
     * @param firstMillis   the first pause; each one doubles
     * @param longestMillis the longest pause
     * @param totalSeconds  the time limit
     */
    public Backoff(long firstMillis, long longestMillis, long totalSeconds) {
        this.nextMillis = firstMillis;
        this.longestMillis = longestMillis;
        this.giveUpAtNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(totalSeconds);
    }

    /** Pauses, unless the time limit is reached. Returns whether to continue. */
    public boolean pause() throws InterruptedException {
        if (System.nanoTime() - giveUpAtNanos >= 0) {
            return false;
        }
        Thread.sleep(ThreadLocalRandom.current().nextLong(nextMillis - nextMillis / JITTER_PART,
                nextMillis + nextMillis / JITTER_PART + 1));
        nextMillis = Math.min(2 * nextMillis, longestMillis);
        return true;
    }
}
