package io.holdfast.admission.flow;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A monotonic clock with a timer. */
public interface FlowClock {

    FlowClock SYSTEM = new FlowClock() {
        @Override
        public long nanos() {
            return System.nanoTime();
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, Runnable::run).execute(task);
        }
    };

    long nanos();

    /** Runs a non-blocking task after a delay. */
    void schedule(long delayNanos, Runnable task);
}
