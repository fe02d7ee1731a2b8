package io.holdfast.client;

import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Calls that belong to a database transaction: they are made if, and only if, it commits. No table has to be polled. Thread-safe; an
 * application has one, from its start on, because the coordinator asks it what became of a transaction whose process has died.
 */
public interface Messages {

    /**
     * Plans a message with its first call.
     *
     * @param branch the action of a branch, for example {@code mail::send}
     */
    <I> Message then(Consumer<? super I> branch, I input);

    /** As {@link #then(Consumer, Object)}, for a method that takes a number. */
    Message then(LongConsumer branch, long input);
}
