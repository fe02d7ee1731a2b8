package io.holdfast.protocol.dtm;

/** Classifies the namespaces in which dtm's protocols store values. */
public final class DtmNamespaces {

    public static final String TOPICS = "topics";
    public static final String FLAGS = "dtm";
    public static final String GID_EXPIRY = "dtm-gid-expiry";

    private DtmNamespaces() {
    }

    /** Whether the values apply to every caller's requests. They are read through the caller's coordinator and cached for all callers. */
    public static boolean isServerWide(String namespace) {
        return namespace.equals(FLAGS) || namespace.equals(GID_EXPIRY);
    }
}
