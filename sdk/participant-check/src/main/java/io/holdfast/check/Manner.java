package io.holdfast.check;

/** The fault, if any, to inject into a call. */
public enum Manner {
    /** No fault: the caller receives the response. */
    HEARD,
    /** The caller disconnects before the response arrives. */
    UNHEARD,
    /** The participant crashes before it commits. */
    CRASHED
}
