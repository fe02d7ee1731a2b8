package io.holdfast.client;

import io.holdfast.api.NoTransactionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Gives a transaction body or branch method access to its transaction, and propagates the transaction to other threads and services.
 *
 * <pre>{@code
 * void reserveOnAnotherThread(Holdfast holdfast, Stock stock, Executor pool) {
 *     Executor joined = TransactionContext.propagating(pool);
 *     holdfast.tcc().run(() -> CompletableFuture.runAsync(() -> stock.reserve("tea"), joined).join()).get();
 * }
 * }</pre>
 */
public interface TransactionContext {

    /**
     * Returns the context of the calling thread.
     *
     * @throws NoTransactionException if the thread is not running a transaction body or branch method
     */
    static TransactionContext current() {
        TransactionContext context = Implementations.INSTANCE.currentContext();
        if (context == null) {
            throw new NoTransactionException("", "there is no transaction on this thread", null);
        }
        return context;
    }

    /** Returns the global transaction ID. */
    String gid();

    /** Returns the ID of the current branch, or an empty string in a transaction body. */
    String branch();

    /**
     * Returns an idempotency key for external services: 32 lowercase hexadecimal characters. The key is stable across all deliveries of
     * this branch and across Holdfast versions.
     *
     * @throws IllegalStateException if called in a transaction body
     */
    String key();

    /** Returns the tenant of the transaction, or null if there is none. */
    @Nullable
    String tenant();

    /** Returns the time until the current branch call times out or, in a body, until the transaction deadline. */
    Duration remaining();

    /**
     * Returns the headers that make one outbound request join the transaction. Prefer {@link #send}: without the response, Holdfast
     * treats two requests with the same URI and reservations as a retry and cancels the transaction.
     */
    Map<String, String> headers();

    /**
     * Adds a listener to the transaction of a body, as {@link Calls#onOutcome} does. Call it before the first branch, which may fail.
     *
     * @throws IllegalStateException if called in a branch method
     */
    default void onOutcome(String listener, String key) {
        throw new IllegalStateException("onOutcome is available only in the body of a transaction");
    }

    /** Sends one HTTP request. */
    interface Request<R> {

        /** Adds the headers to the request, and returns the complete response. */
        R send(Map<String, String> headers) throws Exception;
    }

    /**
     * Sends a request that joins the transaction, with any HTTP client. If it throws or its status is 400 or higher, its reservations are
     * never confirmed, so it may be retried.
     *
     * @param status returns the HTTP status of a response
     */
    default <R> R send(Request<R> request, ToIntFunction<? super R> status) throws Exception {
        return Implementations.INSTANCE.send(this, request::send, status);
    }

    /**
     * Runs code outside the global transaction and any database transaction, for example to write an audit log. Its effects persist
     * regardless of the outcome. An open database transaction is suspended, so the code needs a second connection.
     */
    static void independently(Runnable code) {
        Implementations.INSTANCE.independently(code);
    }

    /** As {@link #independently}, for code with a result, such as a query for constant data between the steps of a workflow. */
    static <T extends @Nullable Object> T getIndependently(Supplier<T> code) {
        List<T> result = new ArrayList<>(1);
        independently(() -> result.add(code.get()));
        return result.get(0);
    }

    /**
     * Returns an executor that runs each task in the transaction of the submitting thread. Wait for such a task before the body returns,
     * or wrap its code in {@link #independently}.
     */
    static Executor propagating(Executor executor) {
        return task -> executor.execute(propagating(task));
    }

    /** Wraps a task so that it runs in the current transaction on any thread. */
    static <T extends @Nullable Object> Callable<T> propagating(Callable<T> task) {
        return Implementations.INSTANCE.propagating(task);
    }

    /** Wraps a task so that it runs in the current transaction on any thread. */
    static Runnable propagating(Runnable task) {
        return Implementations.INSTANCE.propagating(task);
    }
}
