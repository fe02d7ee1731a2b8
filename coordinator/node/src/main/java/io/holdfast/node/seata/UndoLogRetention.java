package io.holdfast.node.seata;

import io.holdfast.core.LockSummary;
import io.holdfast.engine.Coordinator;
import io.holdfast.seata.session.Connections;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the clients to delete old undo logs, as they expect their server to do. */
final class UndoLogRetention {

    private static final Logger LOG = LoggerFactory.getLogger(UndoLogRetention.class);
    private static final int MIN_DAYS = 7;
    /** Covers the time zone of a database. */
    private static final int MARGIN_DAYS = 2;

    private UndoLogRetention() {
    }

    /** Only the leader responds to the query, so other nodes do nothing. The repair after a restore needs all undo logs. */
    static void run(Coordinator coordinator, RestoreGuard restores, Connections connections, InstantSource clock) {
        var unused = coordinator.locks(1).thenCompose(locks -> restores.isSuspended().thenAccept(isSuspended -> {
            if (!isSuspended) {
                connections.deleteUndoLogs(days(locks, clock.millis()));
            }
        })).whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.atDebug().setCause(failure).log("undo logs are not deleted now");
            }
        });
    }

    /** A rollback that finds no undo log succeeds, so those of the oldest lock holder must stay. */
    static int days(LockSummary locks, long nowMillis) {
        long ageMillis = locks.transactions().isEmpty()
                ? 0
                : nowMillis - locks.transactions().getFirst().terms().createdWallMillis();
        return (int) Math.max(MIN_DAYS, TimeUnit.MILLISECONDS.toDays(ageMillis) + MARGIN_DAYS);
    }
}
