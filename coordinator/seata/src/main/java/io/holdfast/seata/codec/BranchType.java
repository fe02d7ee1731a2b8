package io.holdfast.seata.codec;

/** In the order of the codes. */
public enum BranchType {
    AT,
    TCC,
    /** A state of a state machine, or the state machine as a whole. */
    SAGA,
    XA,
    SAGA_ANNOTATION
}
