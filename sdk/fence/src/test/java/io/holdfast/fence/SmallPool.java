package io.holdfast.fence;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;

/** A pool that hands out ten connections at most, and takes none back in the middle of a transaction. */
final class SmallPool implements AutoCloseable {
    static final int SIZE = 10;
    private static final long PATIENCE_SECONDS = 20;

    interface Opening {
        Connection open() throws SQLException;
    }

    private final Opening opening;
    private final Semaphore free = new Semaphore(SIZE);
    private final Queue<Connection> idle = new ConcurrentLinkedQueue<>();

    SmallPool(Opening opening) {
        this.opening = opening;
    }

    DataSource dataSource() {
        return (DataSource) Proxy.newProxyInstance(SmallPool.class.getClassLoader(), new Class<?>[]{DataSource.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("getConnection") && arguments == null) {
                        return lend();
                    }
                    if (method.getName().equals("equals")) {
                        return System.identityHashCode(proxy) == System.identityHashCode(arguments[0]);
                    }
                    throw new UnsupportedOperationException(method.getName());
                });
    }

    int free() {
        return free.availablePermits();
    }

    private Connection lend() throws SQLException, InterruptedException {
        if (!free.tryAcquire(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            throw new SQLException("the pool is exhausted");
        }
        Connection kept = idle.poll();
        Connection connection = kept == null ? opening.open() : kept;
        AtomicBoolean closed = new AtomicBoolean();
        return (Connection) Proxy.newProxyInstance(SmallPool.class.getClassLoader(), new Class<?>[]{Connection.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        if (closed.compareAndSet(false, true)) {
                            takeBack(connection);
                        }
                        return null;
                    }
                    if (closed.get()) {
                        throw new AssertionError(method.getName() + " on a connection that went back to the pool");
                    }
                    try {
                        return method.invoke(connection, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private void takeBack(Connection connection) throws SQLException {
        free.release();
        if (connection.isClosed()) {
            return;
        }
        if (!connection.getAutoCommit()) {
            connection.close();
            throw new AssertionError("the connection came back in the middle of a transaction");
        }
        idle.add(connection);
    }

    @Override
    public void close() throws SQLException {
        for (Connection connection = idle.poll(); connection != null; connection = idle.poll()) {
            connection.close();
        }
    }
}
