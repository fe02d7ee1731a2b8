package io.holdfast.etcd;

import java.util.List;

/**
 * The result of a linearizable read.
 *
 * @param cluster  the cluster ID as an unsigned decimal number
 * @param revision the revision of the whole store
 */
public record Snapshot(String cluster, long revision, List<Entry> entries) {

    /** A key, its value and the revision of its last modification. */
    public record Entry(String key, String value, long modRevision) {}

    public Snapshot {
        entries = List.copyOf(entries);
    }
}
