package io.holdfast.client;

import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.propagation.IncomingRequest;

/**
 * An inbound request that joins the transaction of another service. Thread-safe.
 *
 * @deprecated use the server filters of the Spring Boot starter, which also report failed requests
 */
@Deprecated
public final class Incoming {

    private final IncomingRequest request;

    private Incoming(IncomingRequest request) {
        this.request = request;
    }

    /**
     * Joins the transaction that a request header identifies.
     *
     * @param header the value of the header {@link Outgoing#headerName}
     * @throws IllegalArgumentException if the header is malformed or its signature is invalid
     * @throws io.holdfast.api.UnavailableException if the signature cannot be verified at the moment
     */
    public static Incoming of(Client client, String header) {
        return new Incoming(IncomingRequest.of((ClientRuntime) client, header));
    }

    /** Returns an opaque handle to the transaction, for {@link Outgoing#begin(Object)}. */
    public Object scope() {
        return request.scope();
    }

    /** Reports that the request succeeded. Further calls have no effect. */
    public void end() {
        request.end();
    }
}
