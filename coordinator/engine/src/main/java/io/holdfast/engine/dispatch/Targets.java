package io.holdfast.engine.dispatch;

import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Outcome.Obligation;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Clock;
import io.holdfast.engine.Participants;
import io.holdfast.engine.Participants.Result;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The {@link Target}s that have owed calls or an open breaker, with their configured limits. Owned by the dispatcher. */
final class Targets {

    /** Unreachable targets that are named to operators. */
    private static final int MAX_NAMED = 100;

    private final Participants participants;
    private final Clock clock;
    private final RandomGenerator random;
    private final DispatchOptions options;
    private final Map<String, Target> byName = new HashMap<>();
    /** Targets whose breaker is open. */
    private final Set<Target> open = new LinkedHashSet<>();
    private final IdleTargets idleTargets = new IdleTargets();
    private final Map<String, ConcurrencyLimit> limits = new HashMap<>();
    private Map<String, Integer> configuredLimits = Map.of();

    Targets(Participants participants, Clock clock, RandomGenerator random, DispatchOptions options) {
        this.participants = participants;
        this.clock = clock;
        this.random = random;
        this.options = options;
    }

    /** Not a copy. */
    Map<String, Target> byName() {
        return byName;
    }

    /** Creates the task of an obligation, and its target if there is none yet. */
    Task newTask(Obligation obligation) {
        String url = obligation.url();
        Target target = byName.computeIfAbsent(targetName(obligation.transaction(), url),
                name -> limited(idleTargets.resume(new Target(name, url, options), clock.nanos())));
        Task task = new Task(obligation,
                target.endpoint(participants.tenant(obligation.transaction()), Address.path(url)));
        task.endpoint.owed();
        return task;
    }

    /** Whether the address of a task now belongs to another target. */
    boolean hasMoved(Task task) {
        return !targetName(task.transaction, task.url()).equals(task.target.name);
    }

    private String targetName(Transaction transaction, String url) {
        return Target.name(url, participants.partition(transaction, url));
    }

    private Target limited(Target target) {
        target.limitTo(limits.isEmpty()
                ? null
                : limits.getOrDefault(Address.participant(target.url), limits.get(Address.withoutPort(target.url))));
        return target;
    }

    /** Applies changes of the configured limits, and passes on the targets that may now start other calls. */
    void refreshLimits(Consumer<Target> changed) {
        Map<String, Integer> current = participants.concurrencyLimits();
        if (!Objects.equals(current, configuredLimits)) {
            limits.clear();
            current.forEach((participant, maxCalls) -> limits.put(participant, new ConcurrencyLimit(maxCalls)));
            byName.values().forEach(target -> changed.accept(limited(target)));
        }
        // Also if they are equal, so that the next comparison is one of references.
        configuredLimits = current;
    }

    /** The targets at an address, in one partition or, if that is empty, in all. */
    List<Target> at(String address, String partition) {
        String name = Target.name(address, partition);
        return byName.values().stream().filter(target -> target.name.equals(name)
                || target.name.startsWith(name) && Address.authority(target.url).equals(name)).toList();
    }

    /** Updates the target of a call that has ended. Returns whether it has just become reachable again. */
    boolean ended(Task task, Result result) {
        Target target = task.target;
        target.ended(task.endpoint, task.probe, clock.nanos());
        boolean cameBack = switch (result) {
            case Result.Success success -> target.answered(task.endpoint);
            case Result.Failure failure -> target.answered(task.endpoint);
            case Result.Ongoing ongoing -> target.answered(task.endpoint);
            case Result.HandedBack nothing -> false;
            case Result.Unknown unknown -> switch (unknown.trouble()) {
                case UNEXPECTED_ANSWER -> target.answered(task.endpoint);
                // This says nothing about the target.
                case NO_BODY, WORKER_LOST -> false;
                case NOT_CONNECTED, NOT_ALLOWED -> {
                    // Other transactions show this text, and a rejection may quote the whole address.
                    target.connectError = unknown.trouble() == Participants.Trouble.NOT_CONNECTED
                            ? ResultHandler.loggable(unknown.detail())
                            : ResultHandler.errorClass(unknown);
                    target.notConnected(task.probe, clock.nanos(), random);
                    yield false;
                }
                case TIMED_OUT, CONNECTION_LOST -> {
                    target.timedOut(task.endpoint, task.probe, clock.nanos());
                    yield false;
                }
            };
        };
        if (target.isOpen()) {
            open.add(target);
        } else {
            open.remove(target);
        }
        return cameBack;
    }

    /** Passes on the targets whose open breaker lets a probe through, and forgets those that are stale. */
    void probeDue(long nowNanos, Consumer<Target> due) {
        for (Iterator<Target> i = open.iterator(); i.hasNext();) {
            Target target = i.next();
            if (target.isStale(nowNanos)) {
                i.remove();
                byName.remove(target.name, target);
            } else if (target.probeInNanos(nowNanos) == 0) {
                due.accept(target);
            }
        }
    }

    /** The time until the next probe is due; {@link Long#MAX_VALUE} for none. */
    long probeInNanos(long nowNanos) {
        long nanos = Long.MAX_VALUE;
        for (Target target : open) {
            nanos = Math.min(nanos, target.probeInNanos(nowNanos));
        }
        return nanos;
    }

    /** Forgets the target of a task if it has no owed calls and its breaker is closed. Returns whether it did. */
    boolean forgetIfUnused(Task task) {
        Target target = task.target;
        target.forgetIfUnused(task.endpoint);
        if (!target.isUnused() || target.isOpen()) {
            return false;
        }
        byName.remove(target.name, target);
        idleTargets.add(target);
        return true;
    }

    int openBreakers() {
        return open.size();
    }

    /** The names of the first targets whose breaker is open. */
    List<String> unreachable() {
        return open.stream().limit(MAX_NAMED).map(target -> target.name).toList();
    }

    /** The calls to connected services that wait for capacity or a connection, by branch name. */
    Map<String, Integer> branchBacklog() {
        Map<String, Integer> backlog = new HashMap<>();
        for (Target target : byName.values()) {
            BranchAddress address = BranchAddress.tryParse(target.url);
            if (address != null) {
                backlog.merge(address.name(), target.backlog(), Integer::sum);
            }
        }
        return backlog;
    }

    boolean isEmpty() {
        return byName.isEmpty() && open.isEmpty();
    }
}
