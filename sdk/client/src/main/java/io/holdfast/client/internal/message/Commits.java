package io.holdfast.client.internal.message;

import java.sql.Connection;
import java.sql.SQLException;

/** The database transactions that a framework opens. */
public interface Commits {

    /** Plain Java has none. */
    Commits NONE = sender -> {
        throw new IllegalStateException("send() requires a framework-managed database transaction. Use"
                + " send(connection)");
    };

    /** As {@link #send}, for a Saga that starts with a commit. */
    default String startSaga(Sender sender) {
        return send(sender);
    }

    /** Where in a transaction a message is sent. */
    enum Phase {
        /** The commit has not started. The framework calls {@link Part#submit} before it. */
        BODY,
        /** In a callback of a commit or a rollback. No later callback could prevent the commit, so the message is submitted at once. */
        CALLBACK
    }

    /** Writes a message. */
    interface Sender {

        /** Writes the marker of the message in a transaction. */
        Part write(Connection transaction, Phase phase) throws SQLException;
    }

    /** A message whose marker is written. */
    interface Part {

        String gid();

        /** @throws IllegalStateException if the marker has not survived until now, so that the transaction must roll back */
        void requireMarker(Connection transaction);

        /** @throws IllegalStateException if the marker has survived a rollback to a savepoint, so that the transaction must roll back */
        void requireNoMarker(Connection transaction) throws SQLException;

        /** Submits the message to the coordinator, unless that has happened. If it throws, the transaction must roll back. */
        void submit();

        /** After a rollback: submits the message if a statement such as {@code truncate} has committed its marker before. */
        void submitIfCommitted(Connection connection) throws SQLException;

        /** Called when the marker was rolled back, or its commit has failed, so that the application may send the message again. */
        void failed();

        /** Called when the transaction has ended, however it has. */
        void ended();
    }

    /**
     * Sends a message with the transaction of this thread.
     *
     * @return the gid
     * @throws IllegalStateException if there is no transaction that writes to the database of the fence
     */
    String send(Sender sender);

}
