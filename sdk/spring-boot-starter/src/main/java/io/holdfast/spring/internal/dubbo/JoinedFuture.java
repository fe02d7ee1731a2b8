package io.holdfast.spring.internal.dubbo;

import java.util.concurrent.CompletableFuture;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import java.util.function.BooleanSupplier;
import io.holdfast.client.TransactionContext;
import java.util.concurrent.Executor;
/**
 * The future that a body gets from a call. Its stages run on the thread that completes it, which belongs to Dubbo or to a timeout, so the
 * completion carries the transaction. Thread-safe.
 */
final class JoinedFuture<T> extends CompletableFuture<T> {

    private static final ThreadLocal<@Nullable Runnable> NEXT = new ThreadLocal<>();

    /** Runs code on the calling thread, in the transaction. */
    private final Executor inTransaction;

    private JoinedFuture(Executor inTransaction) {
        this.inTransaction = inTransaction;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the two futures complete each other
    static <T> CompletableFuture<T> of(CompletableFuture<T> response) {
        Runnable runsNext = TransactionContext.propagating(() -> Objects.requireNonNull(NEXT.get()).run());
        JoinedFuture<T> joined = new JoinedFuture<>(code -> {
            NEXT.set(code);
            try {
                runsNext.run();
            } finally {
                NEXT.remove();
            }
        });
        response.handle((value, error) -> error == null ? joined.complete(value) : joined.completeExceptionally(error));
        // After a timeout or cancellation, the body continues without the response, whose reservations must not count.
        joined.handle((value, error) -> !response.isDone() && response.cancel(false));
        return joined;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new JoinedFuture<>(inTransaction);
    }

    @Override
    public Executor defaultExecutor() {
        return task -> super.defaultExecutor().execute(() -> inTransaction.execute(task));
    }

    @Override
    public boolean complete(T value) {
        return completing(() -> super.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable error) {
        return completing(() -> super.completeExceptionally(error));
    }

    private boolean completing(BooleanSupplier completion) {
        AtomicBoolean isFirst = new AtomicBoolean();
        inTransaction.execute(() -> isFirst.set(completion.getAsBoolean()));
        return isFirst.get();
    }
}
