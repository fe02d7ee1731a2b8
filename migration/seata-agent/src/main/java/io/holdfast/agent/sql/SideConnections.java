package io.holdfast.agent.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * The agent's own connections for one user of a MySQL server. A second connection from the application's pool could wait forever for the
 * transactions that hold all others. Thread-safe.
 */
final class SideConnections {

    /** Each inspection is brief, and its result is cached. */
    private static final int MAX_CONNECTIONS = 4;
    private static final int TIMEOUT_SECONDS = 10;
    private static final long MAX_IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final Map<List<String>, SideConnections> POOLS = new ConcurrentHashMap<>();

    private final Semaphore permits = new Semaphore(MAX_CONNECTIONS);
    private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();
    private volatile long usedNanos = System.nanoTime();

    private SideConnections() {
    }

    /** Also closes the connections of unused pools, such as those of a data source that the application has closed. */
    static SideConnections of(List<String> key) {
        POOLS.forEach((other, pool) -> {
            if (System.nanoTime() - pool.usedNanos > MAX_IDLE_NANOS && POOLS.remove(other, pool)) {
                pool.closeIdle();
            }
        });
        SideConnections pool = POOLS.computeIfAbsent(key, unused -> new SideConnections());
        pool.usedNanos = System.nanoTime();
        return pool;
    }

    /** @param roles as {@code current_role()} lists them. They decide what the catalog shows */
    Connection borrow(MysqlConnection original, String roles, String database) throws SQLException {
        acquirePermit();
        Connection connection = null;
        try {
            connection = idle.pollFirst();
            if (connection == null || !connection.isValid(TIMEOUT_SECONDS)) {
                Optional.ofNullable(connection).ifPresent(SideConnections::close);
                connection = original.openAnother();
                connection.setAutoCommit(true);
            }
            adopt(connection, roles, database);
            return connection;
        } catch (SQLException | RuntimeException e) {
            Optional.ofNullable(connection).ifPresent(SideConnections::close);
            permits.release();
            throw failure(e);
        }
    }

    private void acquirePermit() throws SQLException {
        try {
            if (!permits.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw failure(new SQLException("all " + MAX_CONNECTIONS + " are busy"));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure(e);
        }
    }

    private static void adopt(Connection connection, String roles, String database) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            // MySQL cannot see the deadlock with a DDL statement that waits for the application's transaction.
            statement.execute("set lock_wait_timeout = " + TIMEOUT_SECONDS);
            if (!Queries.column(connection, "select current_role()").contains(roles)) {
                statement.execute("set role " + roles);
            }
        }
        connection.setCatalog(database);
    }

    private static SQLException failure(Exception cause) {
        return new SQLException("Holdfast agent: cannot use a connection of its own to read MySQL's catalog: " + cause
                + ". Allow " + MAX_CONNECTIONS + " more connections per data source, or use READ COMMITTED", cause);
    }

    void release(Connection connection) {
        idle.addFirst(connection);
        permits.release();
    }

    private void closeIdle() {
        for (Connection connection = idle.poll(); connection != null; connection = idle.poll()) {
            close(connection);
        }
    }

    private static void close(Connection connection) {
        try {
            connection.close();
        } catch (SQLException e) {
            Logger.getLogger(SideConnections.class.getName()).log(Level.FINE, "Cannot close a connection", e);
        }
    }
}
