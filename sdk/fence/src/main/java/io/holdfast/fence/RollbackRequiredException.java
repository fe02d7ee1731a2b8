package io.holdfast.fence;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the transaction of a guarded call is inconsistent. Roll back the entire transaction and respond with 500 to every call in
 * it.
 * <p>
 * Either the business logic or the database ended the transaction early, or the writes of a failed call could not be rolled back
 * separately. Earlier work in the transaction may be lost, or part of this call may remain.
 */
public final class RollbackRequiredException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the failure that ended the transaction, if it is known. */
    public RollbackRequiredException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /**
     * Returns whether a cause satisfies {@link JdbcFence#isRetryable}. If so, the transaction can be retried immediately after the
     * rollback.
     */
    public boolean isRetryable() {
        for (@Nullable
        Throwable cause = getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException error && JdbcFence.isRetryable(error)) {
                return true;
            }
        }
        return false;
    }
}
