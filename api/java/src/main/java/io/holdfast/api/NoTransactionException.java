package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/** A branch was called outside a transaction, or there is no transaction with this id. */
public final class NoTransactionException extends HoldfastException {

    private static final long serialVersionUID = 1L;

    /** For the client library. */
    public NoTransactionException(String gid, String message, @Nullable Throwable cause) {
        super(gid, message, cause);
    }
}
