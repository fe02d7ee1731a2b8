package io.holdfast.spring.internal.instrumentation;

import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.propagation.Scope;
import io.holdfast.fence.internal.HikariAccess;
import io.holdfast.fence.internal.TimedConnection;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Connects the tasks of a running operation. Operations that wait for such tasks may hold the whole pool, so the tasks can open as many additional
 * connections as the pool has. Thread-safe.
 */
final class TaskConnections {

    private final HikariAccess pool;
    private final Semaphore permits;

    TaskConnections(HikariAccess pool) throws SQLException {
        permits = new Semaphore(Math.max(1, pool.size()), true);
        this.pool = pool;
    }

    static boolean areNeeded() {
        return Scope.current() instanceof BranchScope branch && branch.isInTask() && branch.skipsUndoOfFailure();
    }

    /** A refresh scope replaces the pool. */
    boolean areOf(HikariAccess other) {
        return pool.equals(other);
    }

    Connection connect() throws SQLException {
        acquire();
        Connection connection;
        try {
            connection = pool.connectNow();
        } catch (SQLException | RuntimeException e) {
            permits.release();
            throw e;
        }
        AtomicBoolean isClosed = new AtomicBoolean();
        return (Connection) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Connection.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("close") && !isClosed.getAndSet(true)) {
                        permits.release();
                    }
                    return method.getName().equals("equals")
                            ? TimedConnection.standsFor(proxy, connection, arguments)
                            : TimedConnection.call(connection, method, arguments);
                });
    }

    private void acquire() throws SQLException {
        try {
            if (!permits.tryAcquire(pool.timeoutMillis(), TimeUnit.MILLISECONDS)) {
                throw new SQLTransientConnectionException("the tasks of branch operations hold all " + pool.size()
                        + " additional connections. Enlarge the pool, or run their queries on the thread of the operation");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted while waiting for a connection", e);
        }
    }
}
