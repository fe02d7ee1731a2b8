package io.holdfast.engine.dispatch;

import io.holdfast.engine.Participants;
import java.util.HashMap;
import java.util.Map;

/** Periodically compares the targets that complete calls with the capacity of their participants. Owned by the dispatcher. */
final class ActiveTargets {
    private static final long SAMPLE_NANOS = 50_000_000;
    /** A participant that completes nothing for this long is down or blocked rather than busy. */
    private static final long SILENCE_NANOS = 2_000_000_000L;

    private final Participants participants;
    private final Map<String, Activity> byName = new HashMap<>();
    private final Map<String, Integer> completed = new HashMap<>();
    private long sampledAtNanos;

    private record Activity(Task last, long atNanos) {}

    ActiveTargets(Participants participants, long nowNanos) {
        this.participants = participants;
        this.sampledAtNanos = nowNanos;
    }

    void completed(Task task, long nowNanos) {
        byName.put(task.target.name, new Activity(task, nowNanos));
        completed.merge(task.target.name, 1, Integer::sum);
    }

    /** @param pending the targets that have pending calls, by name */
    void sampleIfDue(Map<String, Target> pending, long nowNanos) {
        if (nowNanos - sampledAtNanos < SAMPLE_NANOS) {
            return;
        }
        sampledAtNanos = nowNanos;
        byName.values().removeIf(activity -> nowNanos - activity.atNanos > SILENCE_NANOS);
        Map<String, CallQueue> queues = new HashMap<>();
        byName.forEach((name, activity) -> {
            Target target = pending.getOrDefault(name, activity.last.target);
            target.fitTo(participants.slots(activity.last.transaction, target.url));
            queues.merge(CallQueue.name(target.url, target.partition()), target.sample(completed.getOrDefault(name, 0)),
                    CallQueue::plus);
        });
        completed.clear();
        participants.queuesSampled(queues);
    }
}
