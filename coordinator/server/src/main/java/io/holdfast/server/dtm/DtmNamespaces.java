package io.holdfast.server.dtm;

/** Classifies the namespaces in which dtm's protocols store values. */
public final class DtmNamespaces {

    public static final String TOPICS = DtmTopics.NAMESPACE;

    private DtmNamespaces() {
    }

    /** Whether the values apply to every caller's requests. They are read through the caller's coordinator and cached for all callers. */
    public static boolean isServerWide(String namespace) {
        return namespace.equals(StoredFlag.NAMESPACE) || namespace.equals(DtmGidExpiry.NAMESPACE);
    }
}
