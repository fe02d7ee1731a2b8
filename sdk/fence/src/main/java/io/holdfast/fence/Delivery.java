package io.holdfast.fence;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * One delivery of a call to a participant.
 *
 * @param call    the branch and the requested operation
 * @param timeout the limit of this call; the database transaction has it too
 * @param undo    for a Try or an action: calls Cancel or Compensate of the same branch, with the same payload. A fence without a
 *                    transaction around the method uses it if the branch was cancelled while the method ran. For a Compensate: calls
 *                    the action, which tells {@link Fence#steps} how to take its steps back. Null if the fence is known not to need it
 */
public record Delivery(BranchCall call, Duration timeout, @Nullable Callable<?> undo) {

    /** @throws IllegalArgumentException if the timeout is not positive */
    public Delivery {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("timeout=" + timeout + "; allowed: more than nothing");
        }
    }

    /** A delivery without {@link #undo}. */
    public Delivery(BranchCall call, Duration timeout) {
        this(call, timeout, null);
    }
}
