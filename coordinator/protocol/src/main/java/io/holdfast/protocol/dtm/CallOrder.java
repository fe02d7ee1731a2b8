package io.holdfast.protocol.dtm;

import com.linecorp.armeria.common.RequestHeaders;

/** How Holdfast calls the branches of a TCC and the subscribers of a topic for dtm's clients. */
public enum CallOrder {
    PARALLEL,
    /** As dtm does: TCC branches from the last to the first, and subscribers from the first to the last. */
    SEQUENTIAL;

    /** The request header that selects {@link #SEQUENTIAL} with the value {@code true}. */
    public static final String HEADER = "holdfast-sequential-calls";

    /** Returns the order for the transaction that a request begins, if this is the server's order. */
    public CallOrder forRequest(RequestHeaders headers) {
        return headers.contains(HEADER, "true") ? SEQUENTIAL : this;
    }
}
