package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/** Thrown when a branch is called outside a transaction, or when no transaction has the requested gid. */
public final class NoTransactionException extends HoldfastException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception for the requested gid, which is empty if none was requested. */
    public NoTransactionException(String gid, String message, @Nullable Throwable cause) {
        super(gid, message, cause);
    }
}
