package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/** Thrown when a transaction is cancelled for a reason other than a participant's rejection, such as an expired deadline. */
public final class CancelledException extends HoldfastException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception for the given transaction. */
    public CancelledException(String gid, String message, @Nullable Throwable cause) {
        super(gid, message, cause);
    }
}
