package io.holdfast.runtime;

/** Whether a running node may receive requests, and another node may be stopped. */
public enum Readiness {
    READY,
    /** No leader would serve a request. */
    NO_LEADER,
    /** A quorum cannot rely on this node: it does not vote yet, or its log is behind. */
    CATCHING_UP
}
