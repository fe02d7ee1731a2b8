package io.holdfast.core;

/**
 * Counts of what timers did.
 *
 * @param looks     checks of a transaction whose timer was due
 * @param cancelled undecided transactions that were cancelled because their deadline had passed
 * @param stuck     transactions that were found stuck: no progress for two minutes, and no recent heartbeat
 */
public record Healing(long looks, long cancelled, long stuck) {

    public static final Healing NONE = new Healing(0, 0, 0);

    /** The increase since an earlier count. */
    public Healing since(Healing before) {
        return new Healing(looks - before.looks, cancelled - before.cancelled, stuck - before.stuck);
    }
}
