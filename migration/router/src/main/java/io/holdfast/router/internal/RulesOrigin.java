package io.holdfast.router.internal;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A row of the rules table without its document. The fingerprint of an etcd value that was observed but not imported is a suffix of the
 * {@code reason} column, so existing tables need no new column.
 *
 * @param etcd the latest etcd position that the row accounts for; null for none
 */
record RulesOrigin(long revision, @Nullable String etcd, String changedBy, String storedReason, boolean isStep) {

    static final String ETCD_AUTHOR = "etcd";
    // These three reasons identify imported rows, including those of earlier versions. Do not reword them.
    static final String FIRST_RULES = "the first rules";
    static final String KEY_CHANGED = "the key was changed";
    static final String KEY_DELETED = "the key was deleted";
    static final String NEW_CLUSTER = "new or restored etcd cluster; waiting for its next change";
    static final String SUPERSEDED = "the value in etcd is superseded; waiting for its next change";

    /** Leaves room for the fingerprint in a column of 256 characters. */
    private static final int MAX_REASON_CHARS = 232;

    enum Kind {
        /** The document came from etcd. */
        IMPORT,
        /** Repeats the previous document in order to record an etcd position. */
        CHECKPOINT,
        /** A step forward. */
        ADVANCE,
        /** A rollback, or rules from a file or an SQL statement, which may be one. */
        OVERRIDE
    }

    Kind kind() {
        if (etcd == null || !changedBy.equals(ETCD_AUTHOR)) {
            return isStep ? Kind.ADVANCE : Kind.OVERRIDE;
        }
        return Set.of(FIRST_RULES, KEY_CHANGED, KEY_DELETED).contains(storedReason) ? Kind.IMPORT : Kind.CHECKPOINT;
    }

    boolean hasFingerprintOf(EtcdValue value) {
        return storedReason.endsWith(suffix(value));
    }

    static String withFingerprint(String reason, EtcdValue value) {
        return value.isValid()
                ? reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS)) + suffix(value)
                : reason;
    }

    private static String suffix(EtcdValue value) {
        return " [etcd " + value.fingerprint() + "]";
    }
}
