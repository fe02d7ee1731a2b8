package io.holdfast.router.internal.journal;

import org.jspecify.annotations.Nullable;

/**
 * A row of the rules table without its document. Times are by the database's clock.
 *
 * @param reason          text for people
 * @param changedAtMillis 0 if an SQL statement entered the row without a time
 * @param etcd            the latest etcd position that the row accounts for; null for none
 * @param etcdFingerprint identifies the value at that position; empty if it was not recorded, or is the document of an import
 * @param idleSinceMillis for {@link Origin#FINISH}, the time since which no transaction had begun on a source; otherwise 0
 */
public record Revision(long number, Origin origin, String reason, long changedAtMillis, @Nullable String etcd,
        String etcdFingerprint, long idleSinceMillis) {}
