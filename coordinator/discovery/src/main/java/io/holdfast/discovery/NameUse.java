package io.holdfast.discovery;

/** Which programs are registered under the name that this process registers. */
public enum NameUse {
    /** The registry has not responded yet. */
    UNKNOWN,
    /** Only Holdfast's servers and proxies. */
    EXCLUSIVE,
    /** Also another program, such as dtm, so clients spread their requests over both. */
    SHARED
}
