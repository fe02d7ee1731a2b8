package io.holdfast.engine;

/** Trys and actions may wait for locks that only phase 2 releases, so they never get all slots of a service. */
public final class PhaseOneSlots {

    private static final int RESERVED_SHARE = 8;

    private PhaseOneSlots() {
    }

    /** How many of {@code slots} they may use. An eighth is reserved for phase 2: at least one, unless there is only one. */
    public static int of(int slots) {
        return Math.max(1, slots - Math.max(1, slots / RESERVED_SHARE));
    }
}
