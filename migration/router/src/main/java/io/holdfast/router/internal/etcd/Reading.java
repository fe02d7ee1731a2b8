package io.holdfast.router.internal.etcd;

import org.jspecify.annotations.Nullable;

/**
 * What etcd has under a key.
 *
 * @param cluster  the id of the cluster
 * @param revision of the whole store when it was read
 * @param changed  the revision of the last change of the key; 0 if it is absent
 * @param value    null if it is absent
 */
public record Reading(String cluster, long revision, long changed, @Nullable String value) {}
