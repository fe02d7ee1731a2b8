package io.holdfast.fence;

import io.holdfast.fence.internal.OwnTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Opens the database transaction that holds the row of a branch and everything that its method writes. A framework implements it with its
 * own transaction manager, so that its database access joins. Thread-safe.
 */
public interface Transactions {

    /** What happens within one transaction. */
    @FunctionalInterface
    interface Body<T> {
        /** @param connection that of the transaction; neither committed, rolled back nor closed here */
        T run(Connection connection) throws Exception;
    }

    /**
     * Runs the body once in a new transaction, on the calling thread and beside any transaction that is already open there. Commits when the
     * body returns.
     *
     * @param timeout the limit of the transaction; each of its statements should have what is left of it
     * @return what the body returned; it is committed
     * @throws Exception that of the body, unchanged, after the roll-back; or that of the database
     */
    <T> T run(Duration timeout, Body<T> body) throws Exception;

    /** The statement with which a fence verifies that its transaction has survived. */
    @FunctionalInterface
    interface LastStatement {

        void run() throws SQLException;
    }

    /**
     * Called at the end of a body. Runs the statement after all others of the transaction, and rolls back if it throws. A framework that
     * runs callbacks before the commit overrides this method to run the statement after them.
     */
    default void beforeCommit(LastStatement last) throws SQLException {
        last.run();
    }

    /** The connection of the transaction that is open on the calling thread; null if there is none, or if that is not known. */
    default @Nullable Connection currentConnection() throws SQLException {
        return null;
    }

    /** Whether the framework itself chooses a database or schema for each transaction, as Hibernate does for tenants. */
    default boolean selectsDatabase() {
        return false;
    }

    /**
     * Lends a connection to the database that {@link #selectsDatabase the framework selects} for the calling thread, outside any
     * transaction of the application.
     */
    default <T> T onSelectedDatabase(Body<T> body) throws Exception {
        return run(Duration.ofSeconds(10), body);
    }

    /** The tenant to whose rows the framework restricts the calling thread within one database; null if it does not. */
    default @Nullable String rowTenant() {
        return null;
    }

    /** Whether {@link #rowTenant} may have a value. */
    default boolean filtersRows() {
        return false;
    }

    /** Whether the application has registered code that runs after the commit of the open transaction, and may write then. */
    default boolean hasCallbacksAfterCommit() {
        return false;
    }

    /** The same for code that runs before the commit. */
    default boolean hasCallbacksBeforeCommit() {
        return false;
    }

    /** The entity of the open transaction that has the id of this detached one; null if there is none, or no ORM knows its class. */
    default @Nullable Object stored(Object entity) {
        return null;
    }

    /** Runs the statements that the open transaction has queued, which assigns generated keys. */
    default void flush() {
    }

    /** Rejects writes of the calling thread between the steps of a workflow, until the result is run. */
    default Runnable rejectWrites() {
        return () -> {
        };
    }

    /** Transactions on connections of a data source. {@link Fence#joining} hands out the same connection to the body. */
    static Transactions of(DataSource db) {
        return new OwnTransactions(JoiningDataSource.target(db));
    }
}
