package io.holdfast.client;

import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Collects calls of branches. Each method changes the plan and returns it. For one thread.
 *
 * @param <P> the plan itself
 */
public interface Calls<P> {

    /**
     * Adds a call, side by side with the one before.
     *
     * @param branch the method of a branch, for example {@code stock::reserve}
     */
    <I> P and(Consumer<? super I> branch, I input);

    /** As {@link #and(Consumer, Object)}, for a method that takes a number. */
    P and(LongConsumer branch, long input);

    /** Adds a call that begins when all before are done. */
    <I> P then(Consumer<? super I> branch, I input);

    /** As {@link #then(Consumer, Object)}, for a method that takes a number. */
    P then(LongConsumer branch, long input);

    /**
     * Names this attempt. If the id is taken, nothing runs again, and the outcome is that of the first attempt.
     *
     * @throws IllegalArgumentException if it is no valid id; the message says what is allowed
     */
    P gid(String gid);

    /** Adds a label for people and their tools. */
    P label(String name, String value);
}
