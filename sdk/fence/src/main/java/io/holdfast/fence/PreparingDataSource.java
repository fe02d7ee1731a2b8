package io.holdfast.fence;

import io.holdfast.fence.internal.OwnTransactions;
import io.holdfast.fence.internal.xa.PreparingConnection;
import io.holdfast.fence.internal.xa.XaTry;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The data source that {@link Fence#within} passes to a framework for an XA fence. Committing one of its connections prepares the
 * transaction, which the coordinator completes later. Connections are available only on a thread that is running a Try. Thread-safe.
 */
public final class PreparingDataSource extends WrappingDataSource {

    private final ThreadLocal<Opening> current = new ThreadLocal<>();

    /** Starts an attempt of a Try on a connection. */
    interface Opening {
        XaTry on(Connection connection) throws SQLException;
    }

    PreparingDataSource(DataSource target) {
        super(target);
    }

    /** Returns the underlying data source, which participant methods use. */
    public DataSource target() {
        return target;
    }

    /** Runs work whose connections belong to a branch. */
    <T> T during(Opening opening, Callable<T> work) throws Exception {
        @Nullable
        Opening outer = current.get();
        current.set(opening);
        try {
            return work.call();
        } finally {
            if (outer == null) {
                current.remove();
            } else {
                current.set(outer);
            }
        }
    }

    @Override
    public Connection getConnection() throws SQLException {
        @Nullable
        Opening opening = current.get();
        if (opening == null) {
            throw new SQLException("an XA connection is available only during the Try of a branch", "25000");
        }
        Connection connection = target.getConnection();
        try {
            return PreparingConnection.of(connection, opening.on(connection));
        } catch (SQLException e) {
            OwnTransactions.undo(e, connection::close);
            throw e;
        }
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        throw new SQLException("a different database user could not complete the prepared transaction; allowed:"
                + " getConnection()");
    }
}
