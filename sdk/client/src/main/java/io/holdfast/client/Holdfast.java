package io.holdfast.client;

import io.holdfast.fence.Fence;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Entry point for starting and querying global transactions. Instances are thread-safe; create one per application. The Spring Boot
 * starter provides one as a bean.
 *
 * <pre>{@code
 * void order(Stock warehouse, DataSource db) {
 *     try (Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", "http://127.0.0.1:36789"))) {
 *         Stock stock = holdfast.register(Stock.class, warehouse, Fence.local(db));
 *         holdfast.tcc().run(() -> stock.reserve("tea")).get();
 *     }
 * }
 * }</pre>
 */
public interface Holdfast extends AutoCloseable {

    /**
     * Creates a client for a coordinator.
     *
     * @param settings the {@code holdfast.*} properties of the Spring Boot starter, for example {@code holdfast.server}
     * @throws IllegalArgumentException if a setting is unknown or invalid
     */
    static Holdfast connect(Map<String, String> settings) {
        return Implementations.INSTANCE.connect(settings);
    }

    /** Returns a builder for a TCC transaction. */
    Tcc tcc();

    /** Returns a builder for a Saga. */
    Saga saga();

    /**
     * Returns a builder that continues a transaction left undecided by {@link Tcc#hold}. Any instance of the application can resume it.
     *
     * <pre>{@code
     * void checkOut(Holdfast holdfast, Stock stock) {
     *     String gid = holdfast.tcc().and(stock::reserve, "tea").deadline(Duration.ofMinutes(15)).hold();
     *     // Later, once the customer has paid:
     *     holdfast.resume(gid).run().get();
     * }
     * }</pre>
     */
    Tcc resume(String gid);

    /**
     * Queries the outcome of a transaction.
     *
     * @return {@link Outcome.Pending} if the transaction is undecided or the coordinator does not respond
     * @throws io.holdfast.api.NoTransactionException if the transaction does not exist or its retention period has expired
     */
    Outcome<Void> status(String gid);

    /**
     * As {@link #status}, with the return value of the Saga's workflow. If several of its workflows return a value, the last one counts.
     *
     * @throws IllegalArgumentException if the result cannot be read as this type
     */
    <T> Outcome<T> result(String gid, Class<T> type);

    /** As {@link #result(String, Class)}, but first waits for the outcome, for at most this long. */
    <T> Outcome<T> result(String gid, Class<T> type, Duration wait);

    /**
     * Sends a signal to the workflow of a Saga, at once and regardless of any open database transaction. It is kept until the workflow
     * {@linkplain Workflow#await waits} for it. To send it only after a commit, use {@link Messages#signal}.
     *
     * @param value serializable as at most 64 KiB of JSON; null for none
     * @param id    identifies the event, such as the id of a payment. A second signal with this name and id is ignored
     * @throws io.holdfast.api.RejectedException with the code {@code too_late} if the workflow will not receive it
     * @throws io.holdfast.api.NoTransactionException if the Saga does not exist
     * @throws io.holdfast.api.UnknownOutcomeException if it may have been stored; retry with the same id
     * @throws io.holdfast.api.UnavailableException if it was not stored, and a retry may succeed
     * @throws IllegalArgumentException if an argument is invalid or too large, or the transaction is not a Saga
     */
    void signal(String gid, String name, @Nullable Object value, String id);

    /**
     * As {@link #signal(String, String, Object, String)}, with a new id for each call. A branch method or step uses the same ids again when it
     * is retried.
     */
    void signal(String gid, String name, @Nullable Object value);

    /**
     * Requests the cancellation of an undecided TCC transaction or Saga.
     *
     * @return the actual outcome, which is {@link Outcome.Confirmed} if the transaction was already confirmed
     * @throws io.holdfast.api.NoTransactionException if the transaction does not exist or its retention period has expired
     */
    Outcome<Void> cancel(String gid);

    /**
     * Returns a thread-safe proxy for a branch that another service implements.
     *
     * @throws IllegalArgumentException if the contract is invalid
     */
    <B> B branch(Class<B> contract);

    /**
     * Registers a participant, which then receives calls from the coordinator.
     *
     * @param contract an interface annotated with {@link io.holdfast.api.Branch}
     * @param participant a thread-safe implementation of the contract
     * @param fence protects the participant from duplicate and out-of-order calls
     * @return the proxy that callers must use instead of the participant
     * @throws IllegalArgumentException if the contract is invalid, or if this client already has a participant for the branch
     */
    <B> B register(Class<B> contract, B participant, Fence fence);

    /**
     * Registers a listener for the transactions that name it in {@link Calls#onOutcome}. With Spring, use {@link OnOutcome}.
     *
     * @param name  follows the rules for the name of a branch, and differs from all of them
     * @param fence makes the listener take effect once
     * @throws IllegalArgumentException if the name is invalid or in use, or the fence is one for XA
     */
    void listen(String name, OutcomeListener listener, Fence fence);

    /**
     * Enables transactional messages for a database. Call this method once, at startup.
     *
     * @param fence a {@link Fence#local} or {@link Fence#dtm} fence on that database
     * @throws IllegalStateException if it was already called
     */
    Messages messages(Fence fence);

    /**
     * Disconnects from the coordinator and stops receiving calls. Blocks for a limited time if sent messages still await their commit
     * check.
     */
    @Override
    void close();
}
