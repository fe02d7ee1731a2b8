package io.holdfast.examples.demo;

import io.holdfast.examples.rest.RestClient;
import java.time.Duration;
import java.util.OptionalInt;

/** Waits after the load until the coordinator owes no more calls. */
final class Settlement {
    private static final long PAUSE_MILLIS = 200;

    private Settlement() {
    }

    /** Returns the number of transactions that are still unfinished at the time limit; 1 if the coordinator does not answer. */
    static int await(RestClient coordinator, Duration atMost) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + atMost.toNanos();
        OptionalInt unfinished = coordinator.unfinishedCount();
        while (unfinished.orElse(1) > 0 && System.nanoTime() - giveUpAtNanos < 0) {
            Thread.sleep(PAUSE_MILLIS);
            unfinished = coordinator.unfinishedCount();
        }
        return unfinished.orElse(1);
    }
}
