package io.holdfast.engine.dispatch;

import io.holdfast.api.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the order among the calls of one transaction. A {@link Lane} has at most one call in flight: a compensation waits
 * until the action that it undoes has ended, which the call's timeout bounds. Owned by the dispatcher.
 */
final class Lanes {

    private final OwedCalls owed;
    private final Consumer<Task> enqueue;
    private final Set<Lane> busy = new HashSet<>();
    private final Map<Lane, List<Task>> behind = new HashMap<>();

    /** @param enqueue receives the tasks whose lane has become free */
    Lanes(OwedCalls owed, Consumer<Task> enqueue) {
        this.owed = owed;
        this.enqueue = enqueue;
    }

    /** Occupies the lanes of a task that is about to start. Returns false if the task now waits behind another instead. */
    boolean tryEnter(Task task) {
        Lane awaited = awaitedLane(task);
        if (awaited != null) {
            task.phase = Task.Phase.BEHIND;
            task.awaited = awaited;
            behind.computeIfAbsent(awaited, lane -> new ArrayList<>(1)).add(task);
            return false;
        }
        busy.add(task.lane);
        if (task.database != null) {
            busy.add(task.database);
        }
        return true;
    }

    /** Frees the lanes of a call that has ended. */
    void leave(Task task) {
        busy.remove(task.lane);
        wake(task.lane);
        if (task.database != null) {
            busy.remove(task.database);
            wake(task.database);
        }
    }

    void stopWaiting(Task task) {
        if (task.phase == Task.Phase.BEHIND) {
            Objects.requireNonNull(behind.get(task.awaited)).remove(task);
        }
    }

    /** Wakes the tasks that may have waited for a withdrawn one although it was not in flight. */
    void withdrawn(Task task) {
        if ((task.attempts == 0 || task.lane instanceof Lane.OfDatabase) && !busy.contains(task.lane)) {
            wake(task.lane);
        }
    }

    boolean isEmpty() {
        return busy.isEmpty() && behind.isEmpty();
    }

    private @Nullable Lane awaitedLane(Task task) {
        if (followsQueuedCancel(task) || followsPendingConfirm(task) || busy.contains(task.lane)) {
            return task.lane;
        }
        return task.database != null && busy.contains(task.database) ? task.database : null;
    }

    /** A participant's Cancels begin in the reverse order of its Trys. One that has failed holds up no other. */
    private boolean followsQueuedCancel(Task task) {
        return task.operation == Operation.CANCEL && !(task.lane instanceof Lane.OfBranch)
                && owed.of(task.gid()).reversed().stream()
                        .anyMatch(other -> other.branchIndex > task.branchIndex
                                && other.attempts == 0 && other.target.equals(task.target)
                                && other.lane.equals(task.lane)
                                && (other.phase == Task.Phase.QUEUED || other.phase == Task.Phase.BEHIND));
    }

    /** Also after a failure: existing code may read what the Confirm of an earlier call has written. */
    private boolean followsPendingConfirm(Task task) {
        return task.operation == Operation.CONFIRM && task.lane instanceof Lane.OfDatabase
                && owed.of(task.gid()).stream()
                        .anyMatch(other -> other.branchIndex < task.branchIndex
                                && other.operation == Operation.CONFIRM && other.phase != Task.Phase.ANSWERED
                                && other.lane.equals(task.lane));
    }

    private void wake(Lane lane) {
        List<Task> next = behind.remove(lane);
        if (next != null) {
            next.forEach(enqueue);
        }
    }
}
