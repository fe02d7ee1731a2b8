package io.holdfast.engine.dispatch;

import io.holdfast.api.Operation;
import io.holdfast.engine.Clock;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls whose time has not come: callbacks while the owner can still report its decision, and the branches of delayed messages. Unlike a
 * backoff, this wait does not end when a target becomes reachable again.
 */
final class DelayedCalls {

    /** A delay is wall time, so the clock is read again at this interval in case it was adjusted. */
    private static final long MAX_SLEEP_MILLIS = 60_000;

    private final Clock clock;
    private final LongSupplier logicalNowMillis;
    private final TreeSet<Task> tasks = new TreeSet<>((a, b) -> a.dueNanos == b.dueNanos
            ? Long.compare(a.scheduleOrder, b.scheduleOrder)
            : Long.signum(a.dueNanos - b.dueNanos));
    private long added;

    DelayedCalls(Clock clock, LongSupplier logicalNowMillis) {
        this.clock = clock;
        this.logicalNowMillis = logicalNowMillis;
    }

    /** Adds a new task unless it is due, and returns whether it did. */
    boolean defer(Task task) {
        long millis = task.isCallback()
                ? task.transaction.progressAtMillis() + task.callback().afterMillis() - logicalNowMillis.getAsLong()
                : Math.min(MAX_SLEEP_MILLIS, delayMillis(task));
        if (millis > 0) {
            add(task, millis);
        }
        return millis > 0;
    }

    /** Adds or moves a task. */
    void add(Task task, long inMillis) {
        remove(task);
        task.phase = Task.Phase.SCHEDULED;
        task.dueNanos = clock.nanos() + inMillis * 1_000_000L;
        task.scheduleOrder = ++added;
        tasks.add(task);
    }

    void remove(Task task) {
        if (task.phase == Task.Phase.SCHEDULED) {
            tasks.remove(task);
        }
    }

    /** Removes and returns a task that is due; null for none. */
    @Nullable
    Task takeDue(long nowNanos) {
        while (idleNanos(nowNanos) == 0) {
            Task task = tasks.removeFirst();
            if (task.isCallback() || !defer(task)) {
                return task;
            }
        }
        return null;
    }

    /** The time until {@link #takeDue} has work; {@link Long#MAX_VALUE} if there are no tasks. */
    long idleNanos(long nowNanos) {
        return tasks.isEmpty() ? Long.MAX_VALUE : Math.max(0, tasks.first().dueNanos - nowNanos);
    }

    /** The time until a scheduled task is due. */
    long remainingNanos(Task task) {
        return task.isCallback() ? task.dueNanos - clock.nanos() : delayMillis(task) * 1_000_000L;
    }

    boolean isEmpty() {
        return tasks.isEmpty();
    }

    private long delayMillis(Task task) {
        long due = task.transaction.terms().dueWallMillis();
        // In a Saga, neither the commit check nor a compensation waits.
        boolean isExempt = task.operation == Operation.COMPENSATE
                || task.operation == Operation.ACTION && task.branchIndex == 0;
        return due == 0 || isExempt ? 0 : due - clock.wallMillis();
    }
}
