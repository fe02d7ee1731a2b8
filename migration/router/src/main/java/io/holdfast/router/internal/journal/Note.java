package io.holdfast.router.internal.journal;

/**
 * What the client of a request was told.
 *
 * @param told   {@code yes}, {@code no}, {@code later} or {@code unknown}
 * @param facts  what is compared with the engine
 * @param shadow whether this was the copy on the stage
 */
public record Note(String id, String upstream, String told, String reason, String facts, long tookMillis,
        boolean shadow) {

    /** The longest facts. */
    public static final int MAX_FACTS = 200;
    private static final int MAX_REASON = 64;

    /** Makes it fit: one that the database refuses would take its whole batch along. Facts that do not fit are no facts. */
    public Note {
        reason = (reason.length() > MAX_REASON ? reason.substring(0, MAX_REASON) : reason).replace('\0', ' ');
        facts = facts.length() > MAX_FACTS || facts.indexOf('\0') >= 0 ? "" : facts;
    }
}
