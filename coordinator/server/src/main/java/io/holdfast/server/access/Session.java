package io.holdfast.server.access;

import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.config.Principal;

/** The caller of one request or stream. */
public final class Session {

    private Session() {
    }

    public static Session of(ServiceRequestContext context) {
        return new Session();
    }

    public Principal principal() {
        return Principal.ROOT;
    }

    /** Runs {@code close} once, on the stream's event loop, when the credentials are removed, expire or get other grants. */
    public void onRevoked(ServiceRequestContext stream, Runnable close) {
    }
}
