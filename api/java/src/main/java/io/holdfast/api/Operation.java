package io.holdfast.api;

import java.util.Locale;

/** An operation that a participant performs on a branch. */
public enum Operation {
    /** Reserves a resource. Initiated by the application, never by the coordinator. */
    TRY,
    /** Commits the reservation of {@link #TRY}. */
    CONFIRM,
    /** Releases the reservation of {@link #TRY}. It can arrive even if the Try never ran. */
    CANCEL,
    /** A step of a Saga. */
    ACTION,
    /** Reverts {@link #ACTION}. It can arrive even if the action never ran. */
    COMPENSATE;

    private final String wireName = name().toLowerCase(Locale.ROOT);

    /** The value of the query parameter {@code op} and of the header {@code holdfast-op}, for example {@code confirm}. */
    public String wireName() {
        return wireName;
    }

    /** Returns true for {@link #CONFIRM} and {@link #ACTION}. */
    public boolean isForward() {
        return this == CONFIRM || this == ACTION;
    }
}
