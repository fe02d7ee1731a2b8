package io.holdfast.router.internal.journal;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * One use of a connection. It can be broken off: otherwise a lock, or a host that has gone without a word, would keep the connection, and a
 * few of them the whole pool.
 */
final class Use<T extends @Nullable Object> implements Callable<T> {

    private static final int MOST_TRIES = 3;
    /** The states of a statement that lost a deadlock. The database has undone it, so it can be repeated. */
    private static final Set<String> DEADLOCK = Set.of("40001", "40P01");
    private static final long CANCEL_MILLIS = 1_000;

    private final DataSource pool;
    private final Database.Work<T> work;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile @Nullable Connection connection;
    private volatile @Nullable Statement statement;
    private volatile boolean isBrokenOff;

    Use(DataSource pool, Database.Work<T> work) {
        this.pool = pool;
        this.work = work;
    }

    @Override
    public T call() throws SQLException {
        try {
            for (int tries = 1;; tries++) {
                try {
                    return once();
                } catch (SQLException e) {
                    if (tries == MOST_TRIES || isBrokenOff || !DEADLOCK.contains(String.valueOf(e.getSQLState()))) {
                        throw e;
                    }
                }
            }
        } finally {
            ended.countDown();
        }
    }

    private T once() throws SQLException {
        try (Connection taken = pool.getConnection()) {
            if (isBrokenOff) {
                throw new SQLException("timed out waiting for a pooled connection");
            }
            connection = taken;
            try {
                return work.with(watched(taken));
            } finally {
                connection = null;
            }
        }
    }

    /** The same connection, which remembers its last statement. */
    private Connection watched(Connection taken) {
        return (Connection) Proxy.newProxyInstance(Use.class.getClassLoader(), new Class<?>[]{Connection.class},
                (proxy, method, arguments) -> {
                    try {
                        Object result = method.invoke(taken, arguments);
                        if (result instanceof Statement made) {
                            statement = made;
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause() == null ? e : e.getCause();
                    }
                });
    }

    /** Ends what still runs, on another thread: a driver may need long for it. */
    void breakOff(Executor threads) {
        isBrokenOff = true;
        try {
            threads.execute(this::end);
        } catch (RejectedExecutionException e) {
            // The journal is closed, or all of its threads wait. Then the others are broken off too.
        }
    }

    /** Asks the database first: a connection that is only closed leaves a session behind that waits on. */
    private void end() {
        Statement running = statement;
        if (connection == null) {
            return;
        }
        try {
            if (running != null) {
                running.cancel();
            }
        } catch (SQLException e) {
            // The host has gone, or the statement has ended.
        }
        try {
            if (!ended.await(CANCEL_MILLIS, TimeUnit.MILLISECONDS)) {
                Connection dead = connection;
                if (dead != null) {
                    dead.abort(Runnable::run);
                }
            }
        } catch (SQLException e) {
            // It is closed.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
