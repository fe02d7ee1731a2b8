package io.holdfast.client;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Entry point for transactional messages: calls that are made if and only if a database transaction commits. Unlike an outbox, they need
 * no polling. Thread-safe.
 * <p>
 * Create one instance at startup with {@link Holdfast#messages}. The coordinator queries it to resolve messages whose sender crashed.
 *
 * <pre>{@code
 * void commitBooking(Messages messages, Flight flight, Connection transaction) throws SQLException {
 *     messages.then(flight::book, "12A").send(transaction);
 *     transaction.commit();
 * }
 * }</pre>
 */
public interface Messages {

    /**
     * Returns a builder for a new message that starts with a signal to the workflow of a Saga. It is retried until that Saga exists. If the
     * signal is too late, the message is rejected with the code {@code too_late}; handle that with {@link Message#onOutcome}.
     *
     * @see Holdfast#signal
     */
    Message signal(String gid, String name, @Nullable Object value);

    /**
     * As {@link #signal(String, String, Object)}, for an event that can be reported twice.
     *
     * @param id a second signal with this name and id is ignored, whichever way it is sent
     */
    Message signal(String gid, String name, @Nullable Object value, String id);

    /**
     * Returns a builder for a new message that starts with the given call.
     *
     * @param branch a reference to an action on a branch proxy, for example {@code mail::send}
     */
    <I> Message then(Consumer<? super I> branch, I input);

    /** Variant of {@link #then(Consumer, Object)} for a method that takes a {@code long}. */
    Message then(LongConsumer branch, long input);

    /** Variant of {@link #then(Consumer, Object)} for a method with two parameters. */
    default <A, B> Message then(BiConsumer<? super A, ? super B> branch,
            A first, B second) {
        return then(BoundArguments.of(branch, second), first);
    }

    /** Variant of {@link #then(Consumer, Object)} for a method that declares a checked exception. */
    default <I> Message then(CheckedConsumer<? super I> branch, I input) {
        Consumer<? super I> unchecked = branch;
        return then(unchecked, input);
    }

    /** Variant of {@link #then(LongConsumer, long)} for a method that declares a checked exception. */
    default Message then(CheckedLongConsumer branch, long input) {
        LongConsumer unchecked = branch;
        return then(unchecked, input);
    }

    /** Variant of {@link #then(BiConsumer, Object, Object)} for a method that declares a checked exception. */
    default <A, B> Message then(CheckedBiConsumer<? super A, ? super B> branch, A first, B second) {
        return then(BoundArguments.of(branch, second), first);
    }

    /** Variant of {@link #then(Consumer, Object)} for a method with three parameters. */
    default <A, B, C> Message then(Consumer3<? super A, ? super B, ? super C> branch,
            A first, B second, C third) {
        return then(BoundArguments.of(branch, second, third), first);
    }

    /** Variant of {@link #then(Consumer, Object)} for a method with four parameters. */
    default <A, B, C, D> Message then(Consumer4<? super A, ? super B, ? super C, ? super D> branch,
            A first, B second, C third, D fourth) {
        return then(BoundArguments.of(branch, second, third, fourth), first);
    }

    /** Variant of {@link #then(Consumer, Object)} for a method with five parameters. */
    default <A, B, C, D, E> Message then(Consumer5<? super A, ? super B, ? super C, ? super D, ? super E> branch,
            A first, B second, C third, D fourth, E fifth) {
        return then(BoundArguments.of(branch, second, third, fourth, fifth), first);
    }
}
