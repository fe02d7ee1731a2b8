package io.holdfast.fence.internal.xa;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Aborts a Try that waits for a lock of a prepared branch of its own global transaction. That lock is released only after the decision, which
 * waits for the Try, and no database sees this as a deadlock. Thread-safe.
 */
final class SelfDeadlockDetector {
    private static final Duration FIRST_DELAY = Duration.ofMillis(120);
    private static final Duration MAX_DELAY = Duration.ofSeconds(1);

    private final XaDatabase xa;
    private final DecisionConnections connections;
    private final Xid xid;
    private final long session;
    private final BooleanSupplier mayHaveSiblings;
    /** Keeps the session from going back to its pool while its statement is aborted. */
    private final ReentrantLock aborting = new ReentrantLock();
    /** For each blocker, the transactions that were prepared whenever it was seen. One of them is the blocker. */
    private final Map<Long, Set<Xid>> suspects = new HashMap<>();
    private volatile boolean isStopped;
    private volatile boolean hasDetected;

    SelfDeadlockDetector(XaDatabase xa, DecisionConnections connections, Xid xid, long session,
            BooleanSupplier mayHaveSiblings) {
        this.xa = xa;
        this.connections = connections;
        this.xid = xid;
        this.session = session;
        this.mayHaveSiblings = mayHaveSiblings;
    }

    void start() {
        schedule(FIRST_DELAY);
    }

    void stop() {
        aborting.lock();
        isStopped = true;
        aborting.unlock();
    }

    boolean hasDetected() {
        return hasDetected;
    }

    private void schedule(Duration delay) {
        XaTimer.after(delay, () -> {
            try {
                if (isStopped || mayHaveSiblings.getAsBoolean() && connections.inspect(xid, this::abortIfDeadlocked)) {
                    return;
                }
            } catch (SQLException | RuntimeException e) {
                // The timeout of the Try ends the wait instead.
                return;
            }
            Duration longer = delay.multipliedBy(3).dividedBy(2);
            schedule(longer.compareTo(MAX_DELAY) < 0 ? longer : MAX_DELAY);
        });
    }

    private boolean abortIfDeadlocked(Connection connection) throws SQLException {
        Set<Long> blockers = xa.preparedBlockers(connection, session);
        if (!blockers.isEmpty()) {
            suspects.keySet().retainAll(blockers);
        }
        for (long blocker : blockers) {
            Set<Xid> earlier = suspects.get(blocker);
            // Only a list that was read between two sightings is certain to contain the blocker.
            if (earlier != null && !earlier.isEmpty() && earlier.stream().allMatch(xid::isSiblingOf)) {
                abort(connection);
                return true;
            }
            Set<Xid> candidates = new HashSet<>(xa.candidates(connection, blocker));
            if (earlier != null) {
                candidates.retainAll(earlier);
            }
            suspects.put(blocker, candidates);
        }
        return false;
    }

    private void abort(Connection connection) throws SQLException {
        aborting.lock();
        try {
            if (!isStopped) {
                hasDetected = true;
                xa.cancelStatement(connection, session);
            }
        } finally {
            aborting.unlock();
        }
    }
}
