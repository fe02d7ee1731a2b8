package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.jdbc.SqlText;
import io.holdfast.spring.internal.jpa.OpenSessions;
import io.holdfast.spring.internal.settings.Library;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
/** Entities and queued statements keep their changes when the database returns to a savepoint. For the thread of a deciding transaction. */
final class OrmSavepoints {

    /** The number of Hibernate's write statements when each savepoint was set. */
    private final Map<Object, Long> writesBefore = new IdentityHashMap<>(0);
    private long writes;
    private long writesBeforeFirst = -1;
    private boolean isOutOfSync;

    void statementOfHibernate(String sql) {
        if (SqlText.mayChangeData(sql)) {
            writes++;
        }
    }

    /** @param savepoint null for one that is named in SQL */
    void set(@Nullable Object savepoint) {
        writesBeforeFirst = writesBeforeFirst < 0 ? writes : writesBeforeFirst;
        if (savepoint != null) {
            writesBefore.put(savepoint, writes);
        }
    }

    void beforeRollback(@Nullable Object savepoint) {
        isOutOfSync |= MyBatisBatches.isUsed() || Library.HIBERNATE.isPresent()
                && (writes > writesBefore.getOrDefault(savepoint, Math.max(0, writesBeforeFirst))
                        && OpenSessions.haveEntities()
                        || OpenSessions.areDirty());
    }

    void verify() {
        if (isOutOfSync) {
            throw new IllegalStateException(
                    "the transaction has rolled back to a savepoint, but its changed entities or MyBatis batches"
                            + " ignore that rollback. Clear the EntityManager before it, use the simple executor, or retry the whole transaction");
        }
    }
}
