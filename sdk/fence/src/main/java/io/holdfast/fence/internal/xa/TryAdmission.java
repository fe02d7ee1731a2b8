package io.holdfast.fence.internal.xa;

import io.holdfast.fence.internal.HikariAccess;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * Keeps the first XA Trys of global transactions from filling a pool. While they wait for a lock, its holder may need a connection for its
 * next branch. Thread-safe.
 */
public final class TryAdmission {
    /** One connection in so many stays free. */
    private static final int FREE_SHARE = 5;
    private static final Map<DataSource, Semaphore> PERMITS = new WeakHashMap<>();

    private TryAdmission() {
    }

    public static <T> T run(HikariAccess hikari, Duration timeout, Callable<T> attempt) throws Exception {
        Semaphore permits = permits(hikari);
        try {
            if (!permits.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new SQLTimeoutException("other XA Trys have occupied the connection pool for "
                        + timeout.toMillis() + " ms, probably waiting for locks. Enlarge the pool, or give a branch"
                        + " that writes a contended row a Confirm and a Cancel", "57014");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted while waiting for a connection", e);
        }
        try {
            return attempt.call();
        } finally {
            permits.release();
        }
    }

    private static Semaphore permits(HikariAccess hikari) throws SQLException {
        int size = hikari.size();
        int free = size / FREE_SHARE + (hikari.isDirect() ? 0 : 1);
        synchronized (PERMITS) {
            return PERMITS.computeIfAbsent(hikari.pool(), pool -> new Semaphore(Math.max(1, size - free), true));
        }
    }
}
