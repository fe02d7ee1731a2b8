package io.holdfast.seata.translation;

import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/** Delays a response until its transaction has reached a state. Thread-safe: no state. */
final class Awaiting {

    private Awaiting() {
    }

    /** Completes with the first state that meets the condition, or else with the latest one when the time is up. It never fails. */
    static CompletableFuture<Transaction> until(Coordinator coordinator, Transaction known,
            Predicate<Transaction> condition, long timeoutMillis) {
        if (condition.test(known)) {
            return CompletableFuture.completedFuture(known);
        }
        AtomicReference<Transaction> latest = new AtomicReference<>(known);
        CompletableFuture<Boolean> reached = new CompletableFuture<>();
        var unused = coordinator.watch(known.gid(), now -> {
            if (!reached.isDone()) {
                latest.set(now);
                if (condition.test(now)) {
                    reached.complete(true);
                }
            }
        }).whenComplete((watch, failure) -> {
            if (watch == null) {
                reached.complete(false);
            } else {
                var ignored = reached.thenRun(watch::end);
            }
        });
        return reached.completeOnTimeout(false, timeoutMillis, TimeUnit.MILLISECONDS)
                .thenApply(ended -> Objects.requireNonNull(latest.get()));
    }
}
