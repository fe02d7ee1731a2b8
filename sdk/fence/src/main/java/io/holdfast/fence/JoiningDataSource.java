package io.holdfast.fence;

import io.holdfast.fence.internal.connection.BoundTransaction;
import io.holdfast.fence.internal.connection.JoinedConnection;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Hands out the connection of the branch that runs on the calling thread, and plain ones outside a branch. */
final class JoiningDataSource extends WrappingDataSource {
    JoiningDataSource(DataSource target) {
        super(target);
    }

    /** The data source that always opens connections of its own. */
    static DataSource target(DataSource db) {
        return db instanceof JoiningDataSource joining ? joining.target : db;
    }

    @Override
    public Connection getConnection() throws SQLException {
        @Nullable
        BoundTransaction transaction = BoundTransaction.on(target);
        if (transaction != null) {
            return JoinedConnection.of(transaction);
        }
        return target.getConnection();
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        if (BoundTransaction.on(target) != null) {
            throw new SQLException("a connection of another user cannot join the transaction of a branch;"
                    + " allowed: getConnection()");
        }
        return target.getConnection(username, password);
    }
}
