package io.holdfast.admission.flow;

import java.util.Comparator;
import java.util.PriorityQueue;

/** Runs scheduled tasks on the thread that advances it. */
final class VirtualClock implements FlowClock {

    private record Task(long dueNanos, Runnable action) {}

    private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos));
    /** The origin of a monotonic clock is arbitrary. */
    private long now = -7_000_000_000L;

    @Override
    public long nanos() {
        return now;
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        tasks.add(new Task(now + delayNanos, task));
    }

    void advance(long nanos) {
        long end = now + nanos;
        while (!tasks.isEmpty() && tasks.element().dueNanos() <= end) {
            Task task = tasks.remove();
            now = task.dueNanos();
            task.action().run();
        }
        now = end;
    }
}
