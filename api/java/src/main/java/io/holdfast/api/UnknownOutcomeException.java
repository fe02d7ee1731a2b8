package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/** There is no answer, so the transaction may be confirmed or cancelled. Ask for {@link #gid} later. */
public final class UnknownOutcomeException extends HoldfastException {

    private static final long serialVersionUID = 1L;

    /** For the client library. */
    public UnknownOutcomeException(String gid, String message, @Nullable Throwable cause) {
        super(gid, message, cause);
    }
}
