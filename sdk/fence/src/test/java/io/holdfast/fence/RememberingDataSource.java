package io.holdfast.fence;

import java.io.PrintWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Hands out new connections and remembers how many, and in which mode the last one came back, which is
 * what a pool would give to the next caller.
 */
final class RememberingDataSource implements DataSource {
    interface Opening {
        Connection open(Variant variant) throws SQLException;
    }

    private final Variant variant;
    private final Opening opening;
    private final AtomicInteger handedOut = new AtomicInteger();
    private volatile @Nullable Boolean autoCommitAtClose;

    RememberingDataSource(Variant variant) {
        this(variant, Variant::open);
    }

    RememberingDataSource(Variant variant, Opening opening) {
        this.variant = variant;
        this.opening = opening;
    }

    boolean wasAutoCommitAtClose() {
        Boolean seen = autoCommitAtClose;
        if (seen == null) {
            throw new AssertionError("the connection was not given back");
        }
        return seen;
    }

    int handedOut() {
        return handedOut.get();
    }

    @Override
    public Connection getConnection() throws SQLException {
        handedOut.incrementAndGet();
        Connection connection = opening.open(variant);
        return (Connection) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Connection.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        autoCommitAtClose = connection.getAutoCommit();
                    }
                    try {
                        return method.invoke(connection, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        return getConnection();
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(PrintWriter out) {
    }

    @Override
    public void setLoginTimeout(int seconds) {
    }

    @Override
    public int getLoginTimeout() {
        return 0;
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        throw new SQLException("wraps nothing");
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return false;
    }
}
