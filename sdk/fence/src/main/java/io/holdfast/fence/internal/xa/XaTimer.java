package io.holdfast.fence.internal.xa;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Runs the background checks of XA: at most one at a time for each running Try and each retained connection. Idle threads end. */
final class XaTimer {
    private static final Executor THREADS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(null, task, "holdfast-xa", 0, false);
        thread.setDaemon(true);
        return thread;
    });

    private XaTimer() {
    }

    static void after(Duration delay, Runnable check) {
        CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, THREADS).execute(check);
    }
}
