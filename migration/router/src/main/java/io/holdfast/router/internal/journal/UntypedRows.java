package io.holdfast.router.internal.journal;

import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The row format of release a7d6b17a, which encodes the fields of a {@link Revision} in the author and the reason. Tables that it created
 * keep this format, because altering them needs a privilege that routers may lack. Its routers can also write to newer tables, and they
 * recognize rows by these texts, so do not reword them.
 */
public final class UntypedRows {

    static final String ETCD_AUTHOR = "etcd";
    static final String FINISH_AUTHOR = "migrate finish";
    static final String GATES_AUTHOR = "migrate guard";
    public static final String FIRST_RULES = "the first rules";
    public static final String KEY_CHANGED = "the key was changed";
    public static final String KEY_DELETED = "the key was deleted";
    static final String IDLE_SINCE = "sources idle since ";

    private UntypedRows() {
    }

    static Revision decode(long number, String by, String storedReason, long changedAtMillis, @Nullable String etcd,
            boolean hasSettings) {
        MarkedReason marked = MarkedReason.parse(storedReason, etcd);
        String reason = marked.reason();
        Origin origin = origin(by, reason, etcd, hasSettings);
        return new Revision(number, origin, reason, changedAtMillis, etcd, marked.etcdFingerprint(),
                origin == Origin.FINISH ? Instant.parse(reason.substring(IDLE_SINCE.length())).toEpochMilli() : 0);
    }

    private static Origin origin(String by, String reason, @Nullable String etcd, boolean hasSettings) {
        if (by.equals(ETCD_AUTHOR) && etcd != null && !hasSettings) {
            return Set.of(FIRST_RULES, KEY_CHANGED, KEY_DELETED).contains(reason) ? Origin.IMPORT : Origin.CHECKPOINT;
        }
        if (by.equals(FINISH_AUTHOR) && reason.startsWith(IDLE_SINCE)) {
            return Origin.FINISH;
        }
        if (by.equals(GATES_AUTHOR)) {
            return Origin.GATE_REPORT;
        }
        return hasSettings ? Origin.ADVANCE : Origin.OVERRIDE;
    }
}
