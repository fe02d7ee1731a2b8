package io.holdfast.api;

import java.util.Locale;

/** The purpose of a global transaction. Its {@link Mode} is the state machine that runs it. */
public enum TransactionKind {
    /** Reservations that the caller confirms or cancels. */
    TCC,
    /** Actions that are compensated if one of them fails. */
    SAGA,
    /** Prepared database transactions that the caller commits or rolls back. */
    XA,
    /** Actions that run if, and only if, the sender has committed. */
    MESSAGE,
    /** A function whose steps are recorded, so that it can be resumed. */
    WORKFLOW;

    private final String wireName = name().toLowerCase(Locale.ROOT);

    /** The value of {@code kind} in the native API, for example {@code message}. */
    public String wireName() {
        return wireName;
    }
}
