package io.holdfast.fence;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The business logic of a branch operation. The fence ensures that it takes effect at most once.
 *
 * @param <X> an application exception that it may throw in addition to {@link SQLException}
 */
@FunctionalInterface
public interface Work<X extends Exception> {
    /**
     * Runs the business logic. It must not commit or roll back, or continue after an error that aborts the transaction, such as a
     * deadlock.
     *
     * @param connection the caller's connection, whose transaction contains the fence row
     * @throws SQLException if a statement fails; the fence rethrows it and does not record the call
     * @throws X if the business logic fails; the fence rethrows it and does not record the call
     */
    void run(Connection connection) throws SQLException, X;
}
