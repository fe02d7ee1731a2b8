package io.holdfast.core;

/**
 * The latest wait of a workflow, for a signal or for time to pass. It ends once, and keeps its result until the workflow waits again.
 *
 * @param step            the position of the wait in its workflow
 * @param name            the name of the signal; empty for a sleep
 * @param untilMillis     the timeout in logical time
 * @param untilWallMillis the timeout for display, as expected when the wait began
 * @param signalId        the signal that has ended it; empty for none
 */
public record Wait(int branchIndex, int step, String name, long untilMillis, long untilWallMillis, Status status,
        String signalId) {

    /** How far a wait is. */
    public enum Status {
        /** The action is not called until the wait ends. */
        SUSPENDED,
        /** The wait continues, but the action is called: after a restore, the workflow may be past it. */
        UNVERIFIED,
        SIGNALLED,
        TIMED_OUT
    }

    public boolean hasEnded() {
        return status == Status.SIGNALLED || status == Status.TIMED_OUT;
    }

    /** An unverified wait does not time out, because its workflow may have received the signal. */
    boolean isTimed() {
        return status == Status.SUSPENDED;
    }

    Wait with(Status next) {
        return new Wait(branchIndex, step, name, untilMillis, untilWallMillis, next, signalId);
    }

    Wait endedBy(Signal signal) {
        return new Wait(branchIndex, step, name, untilMillis, untilWallMillis, Status.SIGNALLED, signal.id());
    }
}
