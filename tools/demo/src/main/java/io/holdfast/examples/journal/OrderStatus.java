package io.holdfast.examples.journal;

/** The outcome of an order, as its client knows it. */
public enum OrderStatus {
    /** The order is confirmed. */
    CONFIRMED,
    /** There is no order. */
    REJECTED,
    /** The outcome is unknown, and the client has to ask. */
    UNKNOWN
}
