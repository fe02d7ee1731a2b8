package io.holdfast.api;

/** The decision of a global transaction. It never changes once it is durable (guarantee G2). */
public enum Decision {
    /** All branches are confirmed. */
    CONFIRM,
    /** All branches are cancelled or compensated. */
    CANCEL
}
