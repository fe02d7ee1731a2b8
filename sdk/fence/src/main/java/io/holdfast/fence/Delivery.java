package io.holdfast.fence;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * One delivery of a call to a participant.
 *
 * @param call the branch and the requested operation
 * @param timeout the timeout of the call and of its database transaction
 * @param undo for a Try or action, invokes the matching Cancel or Compensate with the same payload; a non-transactional fence uses it if
 *         the branch is cancelled while the method runs. For a Compensate, invokes the action so that {@link Fence#steps} can collect its
 *         undo functions. May be null for other fences
 */
public record Delivery(BranchCall call, Duration timeout, @Nullable Callable<?> undo) {

    /**
     * Validates the timeout.
     *
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public Delivery {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("timeout=" + timeout + "; allowed: a positive duration");
        }
    }

    /** A delivery without {@link #undo}. */
    public Delivery(BranchCall call, Duration timeout) {
        this(call, timeout, null);
    }
}
