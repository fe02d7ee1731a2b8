package io.holdfast.ingress.api;

import io.holdfast.runtime.Lifecycle;
import io.netty.util.HashedWheelTimer;
import io.netty.util.Timeout;
import io.netty.util.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Waits for a state of a transaction, for a limited time, and not longer than the server runs. */
final class BoundedWait {

    /** Nearly all waits end in time. Unlike a scheduled executor, a wheel then wakes no thread. */
    private static final Timer TIMEOUTS = new HashedWheelTimer(
            Thread.ofPlatform().name("holdfast-waits").daemon().factory(), 20, TimeUnit.MILLISECONDS);

    private BoundedWait() {
    }

    /**
     * Completes with whether the state was reached before the time limit, before the server began to stop, and before the client left. If
     * not, it is cancelled.
     */
    static CompletableFuture<Boolean> of(CompletableFuture<?> state, long timeoutMillis, Lifecycle lifecycle,
            @Nullable CompletionStage<?> clientLeft) {
        CompletableFuture<Boolean> reached = state.thenApply(last -> true);
        if (clientLeft != null) {
            clientLeft.thenRun(() -> reached.complete(false));
        }
        Lifecycle.Registration atStop = lifecycle.atDrain(() -> reached.complete(false));
        Timeout timeout = TIMEOUTS.newTimeout(expired -> reached.complete(false), timeoutMillis, TimeUnit.MILLISECONDS);
        return reached.whenComplete((isReached, failure) -> {
            atStop.cancel();
            timeout.cancel();
            // Lets the engine forget a watcher that is no longer needed.
            state.cancel(false);
        });
    }
}
