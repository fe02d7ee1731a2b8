package io.holdfast.move.data;

/** Requests that came to an engine without the library, or whose rows the database has lost. */
public final class Adopted {

    /** What their rows have as the name of the process. */
    public static final String INSTANCE = "adopted";

    private Adopted() {
    }
}
