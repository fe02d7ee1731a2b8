package io.holdfast.engine.dispatch;

import io.holdfast.engine.Clock;
import io.holdfast.engine.Participants;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Decides which call starts next. Tasks wait here for their delay or backoff, and then in the queue of their target.
 * Targets take turns, within the bound on all calls in flight and each tenant's share of it. Owned by the dispatcher.
 */
final class CallScheduler {

    private final Participants participants;
    private final Clock clock;
    private final int maxInFlight;
    private final Targets targets;
    private final DelayedCalls delayed;
    private final PriorityQueue<Due> due = new PriorityQueue<>((a, b) -> Long.signum(a.atNanos - b.atNanos));
    private final ArrayDeque<Target> round = new ArrayDeque<>();
    /** Targets with tasks that wait for a place. */
    private final Set<Target> crowded = new LinkedHashSet<>();
    private final TenantCalls tenants = new TenantCalls();
    private final Consumer<Target> enterRound = this::enterRound;
    private int inFlight;

    private record Due(Task task, int timing, long atNanos) {}

    CallScheduler(Participants participants, Clock clock, int maxInFlight, Targets targets, DelayedCalls delayed) {
        this.participants = participants;
        this.clock = clock;
        this.maxInFlight = maxInFlight;
        this.targets = targets;
        this.delayed = delayed;
    }

    /** Adds a new task, which is queued at once unless it has a delay. */
    void add(Task task) {
        if (!delayed.defer(task)) {
            enqueue(task);
        }
    }

    /** Lets a task start as soon as its target has a place for it. */
    void enqueue(Task task) {
        task.target.enqueue(task);
        enterRound(task.target);
    }

    /** Gives a target a turn, because it may be able to start a call. */
    void enterRound(Target target) {
        if (!target.inRound) {
            target.inRound = true;
            round.add(target);
        }
    }

    /** Queues a task after a time that does not end early when its target becomes reachable again. */
    void delay(Task task, long millis) {
        delayed.add(task, millis);
    }

    /** Queues a task after a backoff, or when its target becomes reachable again. */
    void retryAfter(Task task, long nanos) {
        task.phase = Task.Phase.WAITING;
        task.dueNanos = clock.nanos() + nanos;
        task.timing++;
        task.target.waiting.add(task);
        due.add(new Due(task, task.timing, task.dueNanos));
    }

    /** Ends the backoff of all tasks of a target. */
    void wakeAll(Target target) {
        for (Task task : List.copyOf(target.waiting)) {
            target.waiting.remove(task);
            task.timing++;
            enqueue(task);
        }
    }

    /** Cancels the delay or backoff of a task. */
    void stopWaiting(Task task) {
        delayed.remove(task);
        task.target.waiting.remove(task);
    }

    /** The rest of the delay or backoff of a task; 0 if it has none. */
    long remainingNanos(Task task, long nowNanos) {
        if (task.phase == Task.Phase.SCHEDULED) {
            return Math.max(0, delayed.remainingNanos(task));
        }
        return task.phase == Task.Phase.WAITING ? Math.max(0, task.dueNanos - nowNanos) : 0;
    }

    /** Queues the tasks whose time has come, and gives a turn to the targets whose limit or breaker has changed. */
    void wakeDue() {
        targets.refreshLimits(enterRound);
        long now = clock.nanos();
        for (Task task = delayed.takeDue(now); task != null; task = delayed.takeDue(now)) {
            enqueue(task);
        }
        while (!due.isEmpty() && due.peek().atNanos - now <= 0) {
            Due next = due.remove();
            Task task = next.task;
            if (task.phase == Task.Phase.WAITING && task.timing == next.timing) {
                task.target.waiting.remove(task);
                enqueue(task);
            }
        }
        if (!crowded.isEmpty() && hasRoom()) {
            relieve(now);
        }
        targets.probeDue(now, enterRound);
    }

    /** Raises the limits of targets where nothing has moved for a while, as long as enough room is left for others. */
    private void relieve(long now) {
        for (Iterator<Target> i = crowded.iterator(); i.hasNext();) {
            Target target = i.next();
            if (!target.needsPlaces()) {
                i.remove();
                target.isCrowded = false;
            } else if (target.patienceNanos(now) == 0) {
                target.morePlaces(now, spare());
                enterRound(target);
            }
        }
    }

    /**
     * Starts at most one call for each target whose turn it is. Returns how many it started.
     *
     * @param start starts a task, or returns false if the task waits for another one
     */
    int startCalls(long now, Predicate<Task> start) {
        int started;
        do {
            if (tenants.blocksAny()) {
                tenants.resume(spare(), enterRound);
            }
            started = startRound(now, start);
        } while (started == 0 && tenants.blocksAny() && tenants.canResume(spare()));
        return started;
    }

    private int startRound(long now, Predicate<Task> start) {
        int started = 0;
        for (int rounds = round.size(), spare; rounds > 0 && (spare = spare()) > 0; rounds--) {
            Target target = round.remove();
            target.inRound = false;
            // One call per turn, so that a target with a long queue does not delay the others.
            Task task = target.next(now, tenants, spare);
            while (task != null && (task.phase != Task.Phase.QUEUED || !start.test(task))) {
                task = target.next(now, tenants, spare);
            }
            if (task != null) {
                started++;
                enterRound(target);
            } else if (!target.isCrowded && target.needsPlaces()) {
                target.isCrowded = true;
                crowded.add(target);
            }
        }
        return started;
    }

    void started(Task task) {
        inFlight++;
        tenants.started(task.endpoint.group.tenant);
    }

    void ended(Task task) {
        inFlight--;
        tenants.ended(task.endpoint.group.tenant);
        if (task.target.concurrencyLimit != null) {
            task.target.concurrencyLimit.ended(enterRound);
        }
    }

    /** See {@link Targets#forgetIfUnused}. */
    void forgetIfUnused(Task task) {
        if (targets.forgetIfUnused(task) && task.target.isCrowded) {
            crowded.remove(task.target);
        }
    }

    /** How long there is nothing to do unless something arrives; {@link Long#MAX_VALUE} for ever. */
    long idleNanos() {
        boolean hasRoom = hasRoom();
        if (hasRoom && (!round.isEmpty() || tenants.blocksAny() && tenants.canResume(spare()))) {
            return 0;
        }
        long now = clock.nanos();
        long idle = due.isEmpty() ? Long.MAX_VALUE : Math.max(0, due.peek().atNanos - now);
        idle = Math.min(idle, delayed.idleNanos(now));
        // While no call may start, due probes and additional places change nothing.
        if (hasRoom) {
            for (Target target : crowded) {
                idle = Math.min(idle, target.patienceNanos(now));
            }
            idle = Math.min(idle, targets.probeInNanos(now));
        }
        return idle;
    }

    boolean hasRoom() {
        return spare() > 0;
    }

    /** The calls that may still be started, over all targets. */
    private int spare() {
        return Math.min(maxInFlight - inFlight, participants.room());
    }

    int inFlight() {
        return inFlight;
    }

    /** How many more calls would be under way if there were room for them. */
    int waitingForRoom() {
        if (hasRoom() && !tenants.blocksAny()) {
            return 0;
        }
        long waiting = 0;
        for (Target target : targets.byName().values()) {
            waiting += target.couldStart();
        }
        return (int) Math.min(Integer.MAX_VALUE, waiting);
    }

    boolean isEmpty() {
        return crowded.isEmpty() && inFlight == 0 && delayed.isEmpty();
    }
}
