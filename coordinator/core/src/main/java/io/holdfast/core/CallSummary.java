package io.holdfast.core;

/**
 * The attempts that led to a definite answer. Attempts are not logged one by one, so those before a pause, a restart or a change of leader
 * are not counted. No rule depends on these values.
 *
 * @param attempts             including the one that was answered
 * @param firstStartWallMillis when the first of them started
 * @param lastTookMillis       the duration of the one that was answered
 */
public record CallSummary(int attempts, long firstStartWallMillis, int lastTookMillis) {

    /** The first rules version that stores summaries. */
    public static final int SINCE_VERSION = 6;
}
