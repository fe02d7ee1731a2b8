package io.holdfast.router.internal.etcd;

/**
 * A point in the history of the rules key. Earlier routers parse its text from the {@code etcd} column, so the format cannot be extended.
 *
 * @param revision the key's last modification, or the store's revision if the key is absent
 */
record EtcdPosition(String cluster, long revision, boolean isDeleted) {

    static EtcdPosition parse(String text) {
        String[] parts = text.split(":", -1);
        return new EtcdPosition(parts[0], Long.parseLong(parts[1]), parts.length > 2);
    }

    static EtcdPosition of(Reading reading) {
        boolean isDeleted = reading.value() == null;
        return new EtcdPosition(reading.cluster(), isDeleted ? reading.revision() : reading.changed(), isDeleted);
    }

    /** Returns false if the cluster was replaced or restored since the earlier position. */
    boolean continues(EtcdPosition earlier) {
        return cluster.equals(earlier.cluster) && revision >= earlier.revision;
    }

    boolean isWrittenSince(EtcdPosition earlier) {
        return isDeleted ? !earlier.isDeleted : revision > earlier.revision;
    }

    String text() {
        return cluster + ":" + revision + (isDeleted ? ":deleted" : "");
    }
}
