package io.holdfast.move.data;

import java.time.Instant;
import java.util.Optional;

/**
 * A successful {@code finish}. It is stored as a revision that repeats the rules, so every version can read it, and holds until they change.
 *
 * @param idleSinceMillis no transaction began on a source between this time and the check, by the journal's clock
 */
public record Completion(long idleSinceMillis, long atMillis) {

    /** The stored author of the revision. */
    public static final String AUTHOR = "migrate finish";
    private static final String REASON = "sources idle since ";

    /** Returns the stored reason of the revision. */
    public static String reason(long idleSinceMillis) {
        return REASON + Instant.ofEpochMilli(idleSinceMillis);
    }

    /** Returns the completion that is in effect. */
    public static Optional<Completion> read(Evidence evidence, String service) {
        return evidence.rows("select f.reason, f.changed_at_millis from holdfast_rules f where f.service = ?"
                + " and f.changed_by = ? and f.reason like ? and not exists (select 1 from holdfast_rules r"
                + " where r.service = f.service and r.revision > f.revision and r.document <> f.document)"
                + " order by f.revision desc limit 1",
                row -> new Completion(Instant.parse(row.getString(1).substring(REASON.length())).toEpochMilli(),
                        row.getLong(2)),
                service, AUTHOR, REASON + "%").stream().findFirst();
    }
}
