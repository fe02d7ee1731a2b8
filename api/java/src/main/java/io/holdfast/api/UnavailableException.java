package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/** No transaction has begun and nothing is held, because no coordinator can be reached or it takes nothing new. Try again later. */
public final class UnavailableException extends HoldfastException {

    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    /** For the client library. */
    public UnavailableException(ErrorCode code, String message, @Nullable Throwable cause) {
        super("", message, cause);
        this.code = code;
    }

    /** Why: for example {@link ErrorCode#OVERLOADED} or {@link ErrorCode#NO_LEADER}. */
    public ErrorCode code() {
        return code;
    }
}
