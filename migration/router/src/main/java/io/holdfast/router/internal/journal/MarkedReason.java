package io.holdfast.router.internal.journal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The column {@code reason} in a rules table of release a7d6b17a, which also holds the fingerprint of a value in etcd.
 *
 * @param etcdFingerprint empty for none
 */
record MarkedReason(String reason, String etcdFingerprint) {

    private static final Pattern MARK = Pattern.compile(" \\[etcd (\\p{XDigit}{16})]$");
    /** Leaves room for the mark in a column of 256 characters. */
    private static final int MAX_REASON_CHARS = 232;

    /** @param etcd the row's position in etcd; a row without one has no mark */
    static MarkedReason parse(String stored, @Nullable String etcd) {
        Matcher mark = MARK.matcher(stored);
        return etcd != null && mark.find()
                ? new MarkedReason(stored.substring(0, mark.start()), mark.group(1))
                : new MarkedReason(stored, "");
    }

    /** Returns the value of the column. */
    String stored() {
        return etcdFingerprint.isEmpty()
                ? reason
                : reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS)) + " [etcd " + etcdFingerprint + "]";
    }
}
