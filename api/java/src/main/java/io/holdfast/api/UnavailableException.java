package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the coordinator is unreachable or is not accepting new transactions. No transaction was started and nothing is reserved, so
 * it is safe to retry.
 */
public final class UnavailableException extends HoldfastException {

    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    /** Creates an exception with an empty gid. */
    public UnavailableException(ErrorCode code, String message, @Nullable Throwable cause) {
        super("", message, cause);
        this.code = code;
    }

    /** Returns the reason, for example {@link ErrorCode#OVERLOADED} or {@link ErrorCode#NO_LEADER}. */
    public ErrorCode code() {
        return code;
    }
}
