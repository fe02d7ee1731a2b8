package io.holdfast.router.internal.journal;

/** How far the journal knows a request. */
public enum RowState {
    /** It is fixed, and its client was not told. */
    WRITING,
    /** Its client was told. */
    VERIFYING,
    /** It was compared with the engine, without a verdict. */
    RETRY_VERIFY,
    /** Closed: it has taken effect. */
    COMMITTED,
    /** Closed: it has no effect, and never will have. */
    ROLLED_BACK;

    /** Whether nothing about it is open. */
    public boolean isClosed() {
        return this == COMMITTED || this == ROLLED_BACK;
    }
}
