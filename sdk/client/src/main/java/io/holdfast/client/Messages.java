package io.holdfast.client;

import java.util.function.Consumer;
import java.util.function.LongConsumer;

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
     * Returns a builder for a new message that starts with the given call.
     *
     * @param branch a reference to an action on a branch proxy, for example {@code mail::send}
     */
    <I> Message then(Consumer<? super I> branch, I input);

    /** Variant of {@link #then(Consumer, Object)} for a method that takes a {@code long}. */
    Message then(LongConsumer branch, long input);
}
