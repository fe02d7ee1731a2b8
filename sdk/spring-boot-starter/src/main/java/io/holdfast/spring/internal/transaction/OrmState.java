package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.jpa.OpenSessions;
import io.holdfast.spring.internal.settings.Library;
import org.jspecify.annotations.Nullable;
/** Whether JPA and MyBatis still agree with the database. If not, their transaction cannot decide a global one. For its thread. */
final class OrmState {

    private static final ThreadLocal<Long> ROLLBACKS = ThreadLocal.withInitial(() -> 0L);

    private boolean hasWritten;
    private boolean hasIgnoredSavepoint;
    private @Nullable Throwable failedBatch;

    /** Hibernate has written, or MyBatis has queued a statement. */
    void wrote() {
        hasWritten = true;
    }

    void batchFailed(Throwable failure) {
        failedBatch = failure;
    }

    void returnsToSavepoint() {
        hasIgnoredSavepoint |= hasWritten || Library.HIBERNATE.isPresent() && OpenSessions.haveEntities();
        ROLLBACKS.set(ROLLBACKS.get() + 1);
    }

    /** How often this thread has returned to a savepoint. */
    static long rollbacksOfThread() {
        return ROLLBACKS.get();
    }

    void verify() {
        if (failedBatch != null) {
            throw new IllegalStateException(
                    "a MyBatis batch has failed in this transaction, or a query after it, so statements may be lost",
                    failedBatch);
        }
        if (hasIgnoredSavepoint) {
            throw new IllegalStateException(
                    "the transaction has rolled back to a savepoint, but its entities or MyBatis batches"
                            + " ignore that rollback. Retry the whole transaction instead");
        }
    }
}
