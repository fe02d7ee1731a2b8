package io.holdfast.seata;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Repeats notifications until they succeed, within a limit of memory. Thread-safe. */
final class Outbox {

    private static final int MAX_BYTES = 64 << 20;
    /** Also limits the rate of retries. */
    private static final int MIN_BYTES_EACH = 4_096;

    private final Semaphore freeBytes = new Semaphore(MAX_BYTES);
    private final Executor afterBackoff;

    Outbox(Executor afterBackoff) {
        this.afterBackoff = afterBackoff;
    }

    /** Returns false, without an attempt, if it is full. */
    boolean offer(int sizeBytes, Supplier<CompletableFuture<byte[]>> notification) {
        int reserved = Math.max(MIN_BYTES_EACH, sizeBytes);
        boolean fits = freeBytes.tryAcquire(reserved);
        if (fits) {
            attempt(reserved, notification);
        }
        return fits;
    }

    private void attempt(int reserved, Supplier<CompletableFuture<byte[]>> notification) {
        var unused = CompletableFuture.completedFuture(notification).thenCompose(Supplier::get)
                .whenComplete((body, failure) -> {
                    if (failure == null) {
                        freeBytes.release(reserved);
                    } else {
                        afterBackoff.execute(() -> attempt(reserved, notification));
                    }
                });
    }
}
