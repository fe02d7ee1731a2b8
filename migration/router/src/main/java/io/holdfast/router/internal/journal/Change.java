package io.holdfast.router.internal.journal;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A revision that is about to be entered. See {@link Revision} for the fields.
 *
 * @param settings null to keep the previous ones
 */
public record Change(Origin origin, String document, String by, String reason, @Nullable String settings,
        @Nullable String etcd, String etcdFingerprint, long idleSinceMillis) {

    public static Change advance(String document, String settings, String by, String reason) {
        return new Change(Origin.ADVANCE, document, by, reason, settings, null, "", 0);
    }

    public static Change override(String document, String by, String reason) {
        return new Change(Origin.OVERRIDE, document, by, reason, null, null, "", 0);
    }

    public static Change gateReport(String document, String report) {
        return new Change(Origin.GATE_REPORT, document, UntypedRows.GATES_AUTHOR, report, null, null, "", 0);
    }

    public static Change finish(String document, long idleSinceMillis) {
        return new Change(Origin.FINISH, document, UntypedRows.FINISH_AUTHOR,
                UntypedRows.IDLE_SINCE + Instant.ofEpochMilli(idleSinceMillis), null, null, "", idleSinceMillis);
    }

    public static Change ofEtcd(Origin origin, String document, String reason, String position, String fingerprint) {
        return new Change(origin, document, UntypedRows.ETCD_AUTHOR, reason, null, position, fingerprint, 0);
    }
}
