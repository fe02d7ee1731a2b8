package io.holdfast.client.internal.link;

import io.holdfast.api.ErrorCode;
import org.jspecify.annotations.Nullable;

/** The coordinator has refused a request, and has changed nothing. */
public final class RefusedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final transient @Nullable TransactionStatus transaction;

    /** @param transaction the state that caused the refusal; null for none */
    public RefusedException(ErrorCode code, String message, @Nullable TransactionStatus transaction) {
        super(message);
        this.code = code;
        this.transaction = transaction;
    }

    public ErrorCode code() {
        return code;
    }

    /** The state that caused the refusal; null for none. */
    public @Nullable TransactionStatus transaction() {
        return transaction;
    }
}
