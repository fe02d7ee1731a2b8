package io.holdfast.api.internal;

/** The names by which clients and servers agree on optional uses of the request stream. */
public final class StreamFeatures {

    public static final String TRY = "stream-try";
    public static final String WAIT_DECIDED = "wait-decided";

    /** Metadata of a stream. An earlier server ignores it. */
    public static final String WAIT_HEADER = "holdfast-wait";
    public static final String UNTIL_DELIVERED = "delivered";

    private StreamFeatures() {
    }
}
