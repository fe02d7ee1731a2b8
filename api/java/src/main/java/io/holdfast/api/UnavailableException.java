package io.holdfast.api;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the coordinator is unreachable or is not accepting new transactions. No transaction was started and nothing is reserved, so
 * it is safe to retry.
 */
public final class UnavailableException extends HoldfastException {

    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final @Nullable String rule;
    private final @Nullable Duration retryAfter;

    /** Creates an exception with an empty gid. */
    public UnavailableException(ErrorCode code, String message, @Nullable Throwable cause) {
        this(code, message, cause, null, null);
    }

    /** Creates an exception with an empty gid and the details of a flow rule. */
    public UnavailableException(ErrorCode code, String message, @Nullable Throwable cause, @Nullable String rule,
            @Nullable Duration retryAfter) {
        super("", message, cause);
        this.code = code;
        this.rule = rule;
        this.retryAfter = retryAfter;
    }

    /** Returns the reason, for example {@link ErrorCode#OVERLOADED} or {@link ErrorCode#NO_LEADER}. */
    public ErrorCode code() {
        return code;
    }

    /** Returns the name of the flow rule that rejected the transaction, or null if there was another reason. */
    public @Nullable String rule() {
        return rule;
    }

    /** Returns the delay that the coordinator suggests before a retry, or null if it suggests none. */
    public @Nullable Duration retryAfter() {
        return retryAfter;
    }
}
