package io.holdfast.server.api;

import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.operations.NativeOperations;
import io.holdfast.server.http.Lifecycle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Waits for the end of a transaction, for a limited time, and not longer than the server runs. */
final class BoundedWait {

    private final Coordinator coordinator;
    private final String gid;

    BoundedWait(Coordinator coordinator, String gid) {
        this.coordinator = coordinator;
        this.gid = gid;
    }

    /** Returns the state at the end, at the time limit, or when the server begins to stop. */
    CompletableFuture<Transaction> within(long timeoutMillis, Lifecycle lifecycle) {
        CompletableFuture<@Nullable Transaction> end = coordinator.whenFinished(gid);
        CompletableFuture<Boolean> ended = end.thenApply(last -> true);
        Lifecycle.Registration atStop = lifecycle.atDrain(() -> ended.complete(false));
        return ended.completeOnTimeout(false, timeoutMillis, TimeUnit.MILLISECONDS)
                .whenComplete((isOver, failure) -> atStop.cancel()).thenCompose(isOver -> {
                    if (isOver) {
                        return end.thenApply(last -> NativeOperations.known(gid, last));
                    }
                    // Lets the engine forget a watcher that is no longer needed.
                    end.cancel(false);
                    return coordinator.find(gid).thenApply(view -> NativeOperations.known(gid, view))
                            .thenApply(TransactionView::transaction);
                });
    }
}
