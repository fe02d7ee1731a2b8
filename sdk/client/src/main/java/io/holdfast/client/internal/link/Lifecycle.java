package io.holdfast.client.internal.link;

/** What a coordinator knows of a transaction. */
public enum Lifecycle {
    OPEN,
    FINISHED,
    /** It has expired, has never begun, or belongs to another tenant. */
    UNKNOWN
}
