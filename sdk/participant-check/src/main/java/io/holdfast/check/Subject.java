package io.holdfast.check;

import java.util.Set;

/** Adapter for the participant under test. Implementations must be thread-safe. */
public interface Subject {

    /** Returns the name shown in the report. */
    String name();

    /** Delivers one call without retries. Returns status 0 if there is no response. */
    Reply deliver(Delivery delivery) throws InterruptedException;

    /** Reads the amounts that the calls change. */
    Amounts amounts() throws NotCheckableException, InterruptedException;

    /** Returns the faults that this adapter can inject, not counting {@link Manner#HEARD}. */
    Set<Manner> manners();

    /** Waits for calls that may still be running after their caller disconnected. */
    default void settle() throws InterruptedException {
    }

    /** Whether a payload is available that Try must reject. */
    default boolean canBeRejected() {
        return false;
    }

    /** Whether {@link #restart} is supported. */
    default boolean canRestart() {
        return false;
    }

    /** Kills and restarts the participant, and returns when it responds again. */
    default void restart() throws NotCheckableException, InterruptedException {
        throw new UnsupportedOperationException("this participant cannot be restarted");
    }
}
