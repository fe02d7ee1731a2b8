package io.holdfast.fence;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The business of one branch operation. The fence makes it take effect at most once.
 *
 * @param <X> an exception of the business besides {@link SQLException}, for example its own "rejected"
 */
@FunctionalInterface
public interface Work<X extends Exception> {
    /**
     * Runs the business on the connection of the fence row. It must neither commit nor roll back, and must not continue after an error on
     * which the database rolls back by itself, such as a deadlock.
     *
     * @param connection
     *            the caller's connection, in its open transaction
     * @throws SQLException
     *             the fence forgets the call and passes it on
     * @throws X
     *             the fence forgets the call and passes it on
     */
    void run(Connection connection) throws SQLException, X;
}
