package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the caller does not know the outcome: the transaction may still be confirmed or cancelled. Do not treat this as a failure.
 * Query {@link #gid} later with {@code Holdfast.status}.
 */
public final class UnknownOutcomeException extends HoldfastException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception for the given transaction. */
    public UnknownOutcomeException(String gid, String message, @Nullable Throwable cause) {
        super(gid, message, cause);
    }
}
