package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/** The transaction is cancelled without a definite no of a participant. The message says why. */
public final class CancelledException extends HoldfastException {

    private static final long serialVersionUID = 1L;

    /** For the client library. */
    public CancelledException(String gid, String message, @Nullable Throwable cause) {
        super(gid, message, cause);
    }
}
