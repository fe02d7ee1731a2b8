package io.holdfast.tests.generated;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Message;
import io.holdfast.client.Messages;
import java.sql.Connection;
import java.sql.SQLException;

/** A running instance of a service: what its business code can use, whichever framework provides it. */
interface Application extends AutoCloseable {

    /** JDBC code. */
    interface Work<T> {
        T on(Connection connection) throws SQLException;
    }

    /** JDBC code without a result. */
    interface Update {
        void on(Connection connection) throws SQLException;
    }

    Holdfast holdfast();

    Messages messages();

    /** What a caller in this application gets for a contract. */
    Object branch(Class<?> contract);

    /** Uses the connection of the current transaction, or one in auto-commit mode. */
    <T> T query(Work<T> work);

    default void update(Update update) {
        query(connection -> {
            update.on(connection);
            return true;
        });
    }

    /** Runs code of the application itself in a database transaction. */
    void inTransaction(Update update);

    /** Sends a message with the current transaction, and returns its gid. */
    String send(Message message, Connection transaction) throws SQLException;

    /** Breaks all database connections, as the end of the process would. */
    void crash();

    @Override
    void close();
}
