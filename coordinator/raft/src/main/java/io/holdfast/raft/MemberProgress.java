package io.holdfast.raft;

/**
 * The progress of a member of the group, as its leader knows it.
 *
 * @param missingEntries entries of the leader's log that it has not synced yet; {@link #UNKNOWN} if it has not answered
 *                       this leader
 * @param silentMillis   since it was last heard, or since this leader began to lead; 0 for the leader itself
 * @param isUp           whether it was heard recently
 */
public record MemberProgress(String id, long missingEntries, long silentMillis, boolean isUp) {

    /** The leader does not know it yet. */
    public static final long UNKNOWN = -1;

    /** Whether it is up and has all that the leader has. */
    public boolean isUpToDate() {
        return isUp && missingEntries == 0;
    }
}
