package io.holdfast.spring.internal.participant;

import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.participant.ParticipantAdvice.Gate;
import io.holdfast.fence.internal.HikariAccess;
import io.holdfast.fence.internal.PoolShare;
import io.holdfast.spring.internal.check.SecondConnectionCheck;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.settings.FenceStyle;
import io.holdfast.spring.internal.settings.Library;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Leaves half of a pool to the operations that take a second connection beside that of their fence. It limits all operations of their
 * participant, because the others may hold a connection while they wait for the same rows. Thread-safe.
 */
final class SecondConnections {

    private static final PoolShare FIRST_CONNECTIONS = new PoolShare(pool -> pool.size() / 2,
            "operations that take a second connection",
            "Enlarge the pool, or run all their statements in the transaction of the operation");

    private SecondConnections() {
    }

    /** Puts the limit before the fence of a participant that needs it. */
    static UnaryOperator<Gate> limitFor(ParticipantDefinition definition, Object participant) {
        DataSource database = definition.database();
        if (database == null || definition.style() != FenceStyle.TRANSACTION || !Library.JDBC.isPresent()
                || !SecondConnectionCheck.findsAny(definition, participant, database)) {
            return fence -> fence;
        }
        return fence -> (Callable<@Nullable Object> remainder) -> pass(database, fence, remainder);
    }

    private static @Nullable Object pass(DataSource database, Gate fence, Callable<@Nullable Object> remainder)
            throws Exception {
        // A Try in the transaction of its caller and a Confirm in a batch already have their first connection.
        HikariAccess pool = BoundConnections.isHeldByManager(database) ? null : HikariAccess.behind(database);
        return pool == null
                ? fence.pass(remainder)
                : FIRST_CONNECTIONS.<@Nullable Object>run(pool, TransactionContext.current().remaining(),
                        () -> fence.pass(remainder));
    }
}
