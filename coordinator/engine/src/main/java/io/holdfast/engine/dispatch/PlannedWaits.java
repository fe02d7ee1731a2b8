package io.holdfast.engine.dispatch;

import io.holdfast.api.Operation;
import io.holdfast.core.Command;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Recognizes transactions that wait by design, such as a workflow with a timer, so that they are not flagged for attention. */
final class PlannedWaits {

    /** Delays up to this long are polling, which may never end. The Java client polls at this interval while a step is blocked. */
    private static final long MAX_POLL_MILLIS = 60_000;

    private PlannedWaits() {
    }

    /** Classifies the response "ongoing", before the task's failures are reset. */
    static void ongoing(Task task, long requestedMillis) {
        // An intent fence requests a delay after each attempt that hangs, so alternating failures and waits are a fault.
        boolean keepsFailing = task.failures > 0 && task.failedBeforeLastWait;
        task.failedBeforeLastWait = task.failures > 0;
        task.lastWaitWasPlanned = task.operation == Operation.ACTION && requestedMillis > MAX_POLL_MILLIS
                && !keepsFailing;
    }

    /** Returns null unless all of a transaction's tasks are in a planned wait. */
    static Command.@Nullable WaitPlanned command(List<Task> tasks, long nowNanos) {
        long waitNanos = Long.MAX_VALUE;
        for (Task task : tasks) {
            if (!task.lastWaitWasPlanned || task.failures > 0 || task.phase != Task.Phase.WAITING) {
                return null;
            }
            waitNanos = Math.min(waitNanos, task.dueNanos - nowNanos);
        }
        return new Command.WaitPlanned(tasks.getFirst().gid(), tasks.stream().map(task -> task.branchIndex).toList(),
                Math.max(0, waitNanos / 1_000_000));
    }
}
