package io.holdfast.client;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Builder for a TCC transaction, whose reservations are either all confirmed or all cancelled. Not thread-safe.
 *
 * <pre>{@code
 * void order(Holdfast holdfast, Stock stock, long orderId) {
 *     holdfast.tcc().gid("order-" + orderId).and(stock::reserve, "tea").and(stock::reserve, "milk").run().get();
 * }
 * }</pre>
 */
public interface Tcc extends Plan<Tcc> {

    /**
     * Makes the added calls, then runs the body on the calling thread. Branches that the body calls join the transaction. An exception
     * from the body cancels the transaction and is reported by {@link Outcome#get}.
     */
    Outcome<Void> run(Runnable body);

    /** Like {@link #run(Runnable)}, for a body that returns a value. */
    <T extends @Nullable Object> Outcome<T> call(Callable<T> body);

    /**
     * Makes the reservations and leaves the transaction undecided. Complete it with {@link Holdfast#resume} or {@link Holdfast#cancel};
     * otherwise it is cancelled at its deadline. Failures are thrown as by {@link Outcome#get}.
     *
     * @return the gid
     * @throws IllegalStateException if called in the body of another transaction
     */
    String hold();
}
