package io.holdfast.client;

import java.sql.Connection;

/**
 * Calls that are made once a database transaction has committed. Each is repeated until it has succeeded. If one refuses, those before are
 * compensated, and what the database has committed stays.
 */
public interface Message extends Calls<Message> {

    /**
     * Sends it with the database transaction of this thread, which Spring has opened. If no coordinator takes the message, that transaction
     * does not commit. After the commit, for example in a transactional event listener, the message is sent on its own.
     *
     * @return the gid
     * @throws IllegalStateException if there is no such transaction on the database of the fence, or if the gid is taken by a message with
     *                               other content
     */
    String send();

    /**
     * Sends it with the transaction of a connection. Commit right after this call, or roll back.
     *
     * @return the gid
     * @throws io.holdfast.api.UnavailableException if no coordinator takes it; roll back then
     * @throws java.sql.SQLException                from the database
     */
    String send(Connection transaction) throws java.sql.SQLException;
}
