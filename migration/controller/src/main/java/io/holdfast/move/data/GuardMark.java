package io.holdfast.move.data;

/**
 * What the guards remember together.
 *
 * @param agoMillis  since one of them was there; {@link Long#MAX_VALUE} for never
 * @param goodMillis for how long the gates are good without a break
 * @param said       why they are not; empty if they are
 */
public record GuardMark(long agoMillis, long goodMillis, String said) {

    /** A guard that was not seen for this time counts as gone. */
    public static final long GONE_MILLIS = 30_000;

    /** No guard was ever there. */
    public static final GuardMark NONE = new GuardMark(Long.MAX_VALUE, 0, "no controller is running");

    /** Whether a guard watches now. */
    public boolean isAlive() {
        return agoMillis < GONE_MILLIS;
    }
}
