package io.holdfast.router;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** What may happen to a gateway between two steps of an attempt: nothing, a moment, a long pause, or its death. */
final class Steps implements Runnable {

    /** Ends an attempt as the death of its process does: nothing catches it, and nothing more is done. */
    static final class Death extends Error {
        private static final long serialVersionUID = 1L;
    }

    private static final ThreadLocal<Steps> MINE = new ThreadLocal<>();
    private static final int LONGEST_MICROS = 3_000;

    private final Runnable attempt;
    private final CountDownLatch still;
    private final CountDownLatch goOn;
    private boolean isStill;

    /**
     * @param still is counted down once: when the attempt pauses for long, or ends
     * @param goOn  ends the long pauses
     */
    Steps(Runnable attempt, CountDownLatch still, CountDownLatch goOn) {
        this.attempt = attempt;
        this.still = still;
        this.goOn = goOn;
    }

    @Override
    public void run() {
        MINE.set(this);
        try {
            attempt.run();
        } catch (Death e) {
            // Its client hears nothing.
        } finally {
            MINE.remove();
            stand();
        }
    }

    private void stand() {
        if (!isStill) {
            isStill = true;
            still.countDown();
        }
    }

    /** Between two steps. Threads without faults go on at once. */
    static void next() {
        Steps mine = MINE.get();
        if (mine != null) {
            mine.step();
        }
    }

    /** One of so many times; never without faults. */
    static boolean oneIn(int times) {
        return MINE.get() != null && ThreadLocalRandom.current().nextInt(times) == 0;
    }

    private void step() {
        if (oneIn(25)) {
            throw new Death();
        }
        if (oneIn(15)) {
            stand();
            try {
                goOn.await();
            } catch (InterruptedException e) {
                throw new Death();
            }
        } else if (oneIn(3)) {
            moment();
        }
    }

    /** Lets others go on. */
    static void moment() {
        LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(ThreadLocalRandom.current().nextInt(LONGEST_MICROS)));
    }
}
