package io.holdfast.client;

import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A builder that collects branch calls. Each method modifies and returns this builder. Not thread-safe.
 *
 * @param <P> the builder type
 */
public interface Calls<P> {

    /**
     * Adds a call that may run in parallel with the previous one.
     *
     * @param branch a method reference on a branch proxy, for example {@code stock::reserve}
     * @param input the payload, which must be serializable as JSON
     */
    <I> P and(Consumer<? super I> branch, I input);

    /** Variant of {@link #and(Consumer, Object)} for a method that takes a {@code long}. */
    P and(LongConsumer branch, long input);

    /** Adds a call that starts after all previous calls have succeeded. */
    <I> P then(Consumer<? super I> branch, I input);

    /** Variant of {@link #then(Consumer, Object)} for a method that takes a {@code long}. */
    P then(LongConsumer branch, long input);

    /**
     * Sets the global transaction ID, which acts as an idempotency key. A retry with the same gid does not repeat the transaction and
     * gets the outcome of the first attempt.
     *
     * @throws IllegalArgumentException if the gid is invalid; see {@link io.holdfast.api.Ids}
     */
    P gid(String gid);

    /** Adds a label that operators and tools can read. */
    P label(String name, String value);
}
