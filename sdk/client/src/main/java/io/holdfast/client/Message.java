package io.holdfast.client;

import java.sql.Connection;
import java.time.Duration;

/**
 * Builder for calls that are made after a database transaction commits. Failed calls are retried. If a call is rejected, the previous
 * calls are compensated, but the database transaction stays committed. Not thread-safe. See {@link Messages} for an example.
 */
public interface Message extends Calls<Message> {

    /**
     * Makes the calls no earlier than this long after the commit. {@link Holdfast#cancel} withdraws the message until then.
     *
     * @param delay wall-clock time; zero or less for none
     */
    Message delay(Duration delay);

    /**
     * Sends the message as part of the current Spring-managed transaction. If the coordinator does not accept the message, that
     * transaction does not commit. When called after the commit, for example in a transactional event listener, the message is sent
     * independently.
     *
     * @return the gid
     * @throws IllegalStateException if no transaction is active on the database of the fence, or if a message with different content has
     *         the same gid
     */
    String send();

    /**
     * Sends the message as part of the open transaction of a connection. Commit or roll back immediately afterwards.
     *
     * @return the gid
     * @throws io.holdfast.api.UnavailableException if the coordinator does not accept the message; the caller must roll back
     * @throws java.sql.SQLException if a database error occurs
     */
    String send(Connection transaction) throws java.sql.SQLException;
}
