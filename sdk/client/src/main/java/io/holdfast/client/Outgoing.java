package io.holdfast.client;

import io.holdfast.client.internal.propagation.OutgoingRequest;
import org.jspecify.annotations.Nullable;

/**
 * An outbound request that propagates the current transaction to another service.
 *
 * @deprecated use {@link TransactionContext#send}
 */
@Deprecated
public final class Outgoing {

    private final OutgoingRequest request;

    private Outgoing(OutgoingRequest request) {
        this.request = request;
    }

    /** Returns the name of the header that carries the transaction. */
    public static String headerName() {
        return OutgoingRequest.headerName();
    }

    /** Starts a request in the transaction body of the current thread. Returns null outside a body. */
    public static @Nullable Outgoing begin() {
        return wrap(OutgoingRequest.begin());
    }

    /** Starts a request in the given scope, on any thread. Returns null unless the scope is a transaction body. */
    public static @Nullable Outgoing begin(@Nullable Object scope) {
        return wrap(OutgoingRequest.begin(scope));
    }

    private static @Nullable Outgoing wrap(@Nullable OutgoingRequest request) {
        return request == null ? null : new Outgoing(request);
    }

    /** Returns the header value to send. */
    public String header() {
        return request.header();
    }

    /** Reports the HTTP status of the response. */
    public void answered(int status) {
        request.answered(status);
    }

    /** Reports a successful response. */
    public void answered() {
        request.answered();
    }

    /** Reports a missing or incomplete response. */
    public void lost() {
        request.lost();
    }
}
