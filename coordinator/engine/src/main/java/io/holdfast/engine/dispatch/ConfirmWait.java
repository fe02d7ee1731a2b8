package io.holdfast.engine.dispatch;

import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.core.Branch;
import io.holdfast.core.Transaction;
import java.util.List;
/** Counts the Confirms of one TCC that have not succeeded yet. It ends with their tasks. Owned by the dispatcher. */
final class ConfirmWait {

    private final Runnable delivered;
    private int remaining;

    private ConfirmWait(int remaining, Runnable delivered) {
        this.remaining = remaining;
        this.delivered = delivered;
    }

    /**
     * Runs a callback after the last Confirm, provided that each one that {@code decided} lacks is a pending task that stays owed. In every other
     * case, such as an order, a pause or a second waiter, it never runs.
     */
    static void attach(Transaction decided, List<Task> tasks, Runnable delivered) {
        int missing = 0;
        for (Branch branch : decided.branches()) {
            missing += branch.progress(Operation.CONFIRM) == Branch.Progress.DONE ? 0 : 1;
        }
        if (decided.state() != State.CONFIRMING || missing != tasks.size()) {
            return;
        }
        for (Task task : tasks) {
            if (task.isCallback() || task.operation != Operation.CONFIRM || task.phase == Task.Phase.ANSWERED
                    || task.confirmWait != null) {
                return;
            }
        }
        ConfirmWait wait = new ConfirmWait(missing, delivered);
        tasks.forEach(task -> task.confirmWait = wait);
    }

    void confirmed() {
        if (--remaining == 0) {
            delivered.run();
        }
    }
}
