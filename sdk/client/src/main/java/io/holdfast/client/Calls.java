package io.holdfast.client;

import java.util.function.BiConsumer;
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

    /** Variant of {@link #and(Consumer, Object)} for a method with two parameters. */
    default <A, B> P and(BiConsumer<? super A, ? super B> branch,
            A first, B second) {
        return and(BoundArguments.of(branch, second), first);
    }

    /** Variant of {@link #and(Consumer, Object)} for a method that declares a checked exception. */
    default <I> P and(CheckedConsumer<? super I> branch, I input) {
        Consumer<? super I> unchecked = branch;
        return and(unchecked, input);
    }

    /** Variant of {@link #and(LongConsumer, long)} for a method that declares a checked exception. */
    default P and(CheckedLongConsumer branch, long input) {
        LongConsumer unchecked = branch;
        return and(unchecked, input);
    }

    /** Variant of {@link #and(BiConsumer, Object, Object)} for a method that declares a checked exception. */
    default <A, B> P and(CheckedBiConsumer<? super A, ? super B> branch, A first, B second) {
        return and(BoundArguments.of(branch, second), first);
    }

    /** Variant of {@link #and(Consumer, Object)} for a method with three parameters. */
    default <A, B, C> P and(Consumer3<? super A, ? super B, ? super C> branch,
            A first, B second, C third) {
        return and(BoundArguments.of(branch, second, third), first);
    }

    /** Variant of {@link #and(Consumer, Object)} for a method with four parameters. */
    default <A, B, C, D> P and(Consumer4<? super A, ? super B, ? super C, ? super D> branch,
            A first, B second, C third, D fourth) {
        return and(BoundArguments.of(branch, second, third, fourth), first);
    }

    /** Variant of {@link #and(Consumer, Object)} for a method with five parameters. */
    default <A, B, C, D, E> P and(Consumer5<? super A, ? super B, ? super C, ? super D, ? super E> branch,
            A first, B second, C third, D fourth, E fifth) {
        return and(BoundArguments.of(branch, second, third, fourth, fifth), first);
    }

    /** Adds a call that starts after all previous calls have succeeded. */
    <I> P then(Consumer<? super I> branch, I input);

    /** Variant of {@link #then(Consumer, Object)} for a method that takes a {@code long}. */
    P then(LongConsumer branch, long input);

    /** Variant of {@link #then(Consumer, Object)} for a method with two parameters. */
    default <A, B> P then(BiConsumer<? super A, ? super B> branch,
            A first, B second) {
        return then(BoundArguments.of(branch, second), first);
    }

    /** Variant of {@link #then(Consumer, Object)} for a method that declares a checked exception. */
    default <I> P then(CheckedConsumer<? super I> branch, I input) {
        Consumer<? super I> unchecked = branch;
        return then(unchecked, input);
    }

    /** Variant of {@link #then(LongConsumer, long)} for a method that declares a checked exception. */
    default P then(CheckedLongConsumer branch, long input) {
        LongConsumer unchecked = branch;
        return then(unchecked, input);
    }

    /** Variant of {@link #then(BiConsumer, Object, Object)} for a method that declares a checked exception. */
    default <A, B> P then(CheckedBiConsumer<? super A, ? super B> branch, A first, B second) {
        return then(BoundArguments.of(branch, second), first);
    }

    /** Variant of {@link #then(Consumer, Object)} for a method with three parameters. */
    default <A, B, C> P then(Consumer3<? super A, ? super B, ? super C> branch,
            A first, B second, C third) {
        return then(BoundArguments.of(branch, second, third), first);
    }

    /** Variant of {@link #then(Consumer, Object)} for a method with four parameters. */
    default <A, B, C, D> P then(Consumer4<? super A, ? super B, ? super C, ? super D> branch,
            A first, B second, C third, D fourth) {
        return then(BoundArguments.of(branch, second, third, fourth), first);
    }

    /** Variant of {@link #then(Consumer, Object)} for a method with five parameters. */
    default <A, B, C, D, E> P then(Consumer5<? super A, ? super B, ? super C, ? super D, ? super E> branch,
            A first, B second, C third, D fourth, E fifth) {
        return then(BoundArguments.of(branch, second, third, fourth, fifth), first);
    }

    /**
     * Sets the global transaction ID, which acts as an idempotency key. A retry with the same gid does not repeat the transaction and
     * gets the outcome of the first attempt.
     *
     * @throws IllegalArgumentException if the gid is invalid; see {@link io.holdfast.api.Ids}
     */
    P gid(String gid);

    /** Adds a label that operators and tools can read. */
    P label(String name, String value);

    /**
     * Calls a listener of this application when the transaction is confirmed, cancelled or expires.
     *
     * @param listener the name of an {@link OnOutcome} method, or of a listener registered with {@link Holdfast#listen}
     * @param key      the business key that it receives, such as an order id
     * @throws IllegalArgumentException if there is no such listener
     * @throws IllegalStateException if this builder already has one
     */
    P onOutcome(String listener, String key);
}
