package io.holdfast.spring.internal.transaction;

import io.holdfast.fence.internal.HikariAccess;
import io.holdfast.fence.internal.ObservedPool;
import io.holdfast.spring.internal.jdbc.AdditionalConnections;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps the listeners of ended transactions from deadlocking a pool. Spring holds their connections until they return, and releasing one
 * earlier would drop its locks and session state. So the last listener that the pool can hold must not wait for a second one. Thread-safe.
 */
public final class ListenerConnections {

    /** By pool: the listeners that hold one of its connections, and need or have another. */
    private static final Map<DataSource, Integer> NEEDING_SECOND = new ConcurrentHashMap<>();

    /** The data sources whose connections this thread holds, while they are hidden from Spring. */
    private static final ThreadLocal<List<DataSource>> SUSPENDED = ThreadLocal.withInitial(List::of);

    private ListenerConnections() {
    }

    /** Runs a global transaction in a scope without a database transaction, in which a MyBatis session keeps its connection. */
    public static <T> T besideOpenSessions(Supplier<T> transaction) {
        List<DataSource> outer = SUSPENDED.get();
        List<DataSource> held = new ArrayList<>(outer);
        TransactionSynchronizationManager.getResourceMap().forEach((key, resource) -> {
            if (key instanceof DataSource database && resource instanceof ConnectionHolder holder && holder.isOpen()) {
                held.add(database);
            }
        });
        SUSPENDED.set(held);
        try {
            return transaction.get();
        } finally {
            SUSPENDED.set(outer);
        }
    }

    /** As {@link ThreadResources#suspend}, for the global transaction of a listener. */
    public static Runnable suspend() {
        List<DataSource> outer = SUSPENDED.get();
        SUSPENDED.set(Stream.concat(outer.stream(), TransactionSynchronizationManager.getResourceMap().keySet().stream()
                .filter(DataSource.class::isInstance).map(DataSource.class::cast)
                .filter(BoundConnections::isHeldByManager)).toList());
        Runnable resume = ThreadResources.suspend();
        return () -> {
            SUSPENDED.set(outer);
            resume.run();
        };
    }

    /**
     * Runs work that takes a connection beside any transaction of this thread.
     *
     * @throws IllegalStateException if it would never get one
     */
    public static <T extends @Nullable Object> T withAnother(@Nullable DataSource database, Callable<T> work)
            throws Exception {
        HikariAccess pool = database != null
                && (SUSPENDED.get().contains(database) || BoundConnections.isHeldByManager(database))
                        ? HikariAccess.behind(database)
                        : null;
        if (pool == null) {
            return work.call();
        }
        if (pool.pool() instanceof ObservedPool) {
            Runnable end = AdditionalConnections.allow();
            try {
                return work.call();
            } finally {
                end.run();
            }
        }
        if (!admit(pool)) {
            throw new IllegalStateException("this caller holds a connection and needs a second one, but such callers"
                    + " hold all " + pool.size()
                    + " connections of the pool. In a transactional listener, send a message before the commit instead,"
                    + " or make the listener @Async. In a method with SUPPORTS or NOT_SUPPORTED, remove @Transactional");
        }
        try {
            return work.call();
        } finally {
            release(pool);
        }
    }

    /** Waits for branches on other threads, unless the listeners that wait would then hold a whole pool. */
    public static <T> T whileWaiting(Supplier<T> waiting, Supplier<T> withoutWaiting) {
        List<HikariAccess> admitted = new ArrayList<>();
        try {
            for (DataSource database : SUSPENDED.get()) {
                HikariAccess pool = HikariAccess.behind(database);
                if (pool != null) {
                    if (!admit(pool)) {
                        return withoutWaiting.get();
                    }
                    admitted.add(pool);
                }
            }
            return waiting.get();
        } catch (SQLException unknownSize) {
            return waiting.get();
        } finally {
            admitted.forEach(ListenerConnections::release);
        }
    }

    private static boolean admit(HikariAccess pool) throws SQLException {
        int size = pool.size();
        boolean hasRoom = NEEDING_SECOND.merge(pool.pool(), 1, Integer::sum) < size;
        if (!hasRoom) {
            release(pool);
        }
        return hasRoom;
    }

    private static void release(HikariAccess pool) {
        NEEDING_SECOND.computeIfPresent(pool.pool(), (same, count) -> count == 1 ? null : count - 1);
    }
}
