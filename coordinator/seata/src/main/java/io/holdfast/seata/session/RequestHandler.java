package io.holdfast.seata.session;

import io.holdfast.seata.codec.Message;
import java.util.concurrent.CompletableFuture;

/** What the connections need from the rest of the server. Its methods are called on I/O threads, and must not block. */
public interface RequestHandler {

    /** The body that stands for no response, so that the client runs into its timeout. */
    byte[] NO_RESPONSE = {};

    /**
     * Returns the body of the response, and never fails.
     *
     * @param mayWait see {@link Invocation}
     */
    CompletableFuture<byte[]> handle(Client client, Message.Single request, boolean mayWait);

    /** A connection has named a resource for the first time. */
    void resourceAdded(Client client, String resourceId);

    /** A response has arrived that no call of this node awaits. */
    void unmatched(Client client, byte[] encoded);
}
