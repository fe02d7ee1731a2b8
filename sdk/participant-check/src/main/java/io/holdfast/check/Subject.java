package io.holdfast.check;

import java.util.Set;

/** The participant that is checked, and what can be done to it. Thread-safe. */
public interface Subject {

    /** Its name in the report. */
    String name();

    /** Delivers one call, once. Returns also if there was no answer. */
    Reply deliver(Delivery delivery) throws InterruptedException;

    /** Reads the amounts that calls move. */
    Amounts amounts() throws NotCheckableException, InterruptedException;

    /** What can happen to a call besides {@link Manner#HEARD}. */
    Set<Manner> manners();

    /** Gives calls whose callers have gone the time to do what they should not. */
    default void settle() throws InterruptedException {
    }

    /** Whether it has a payload that a Try has to reject. */
    default boolean canBeRejected() {
        return false;
    }

    /** Whether {@link #restart} works. */
    default boolean canRestart() {
        return false;
    }

    /** Ends the participant as a crash would, and returns when it answers again. */
    default void restart() throws NotCheckableException, InterruptedException {
        throw new UnsupportedOperationException("this participant cannot be restarted");
    }
}
