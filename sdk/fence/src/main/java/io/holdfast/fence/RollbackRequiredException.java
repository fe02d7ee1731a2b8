package io.holdfast.fence;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The transaction of a guarded call is no longer consistent: roll back all of it, and answer 500 for every call in it.
 * <p>
 * Thrown if the business or the database has ended the transaction, or if the business has failed and its writes cannot be undone alone.
 * Earlier work in the same transaction may be lost already, or half of this call may remain.
 */
public final class RollbackRequiredException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the failure that ended the transaction, if it is known. */
    public RollbackRequiredException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /**
     * Whether only another transaction was in the way, by {@link JdbcFence#isRetryable} of the causes. Then the whole transaction may run
     * again at once after the rollback.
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
