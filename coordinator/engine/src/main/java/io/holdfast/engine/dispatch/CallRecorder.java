package io.holdfast.engine.dispatch;

import io.holdfast.api.Operation;
import io.holdfast.core.Transaction;
import io.holdfast.engine.CallHistory.Attempt;
import io.holdfast.engine.CallHistory.AttemptResult;
import io.holdfast.engine.CallHistory.Attempts;
import io.holdfast.engine.CallHistory.Backlog;
import io.holdfast.engine.CallHistory.Participant;
import io.holdfast.engine.CallHistory.ParticipantList;
import io.holdfast.engine.Clock;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Records the dispatcher's attempts by transaction and by participant. It never affects which calls are made. Not thread-safe. */
public final class CallRecorder {

    /** Each history takes up to 23 KB. */
    static final int MAX_PARTICIPANTS = 1_000;

    private final Clock clock;
    private final BooleanSupplier storesSummaries;
    private final AttemptLog attempts = new AttemptLog();
    /** By target name, the least recently called first. The dispatcher forgets a target as soon as it is idle. */
    private final LinkedHashMap<String, Tracked> tracked = new LinkedHashMap<>();
    /** The history of the participants beyond the limit, which is not reported. */
    private @Nullable TrafficHistory overflow;
    private long sinceWallMillis;

    private record Tracked(String authority, String partition, TrafficHistory history) {}

    private static final class PendingCount {
        int calls;
        int inFlight;
        long oldestWallMillis;

        void add(Task task) {
            long created = task.transaction.terms().createdWallMillis();
            oldestWallMillis = calls == 0 ? created : Math.min(oldestWallMillis, created);
            calls++;
            inFlight += task.phase == Task.Phase.IN_FLIGHT ? 1 : 0;
        }
    }

    CallRecorder(Clock clock, BooleanSupplier storesSummaries) {
        this.clock = clock;
        this.storesSummaries = storesSummaries;
    }

    /** Starts an empty record, because another leader may have made calls in the meantime. */
    void restart() {
        sinceWallMillis = clock.wallMillis();
        attempts.clear();
        tracked.clear();
        overflow = null;
    }

    /** Transactions that were created up to this log entry may have been called by an earlier leader. */
    public void inheritedThrough(long sequence) {
        attempts.markIncompleteThrough(sequence);
    }

    void ended(Task task, Result result) {
        if (task.url().isEmpty()) {
            return;
        }
        switch (result) {
            case Result.Success success -> add(task, AttemptResult.SUCCESS, "", false);
            case Result.Ongoing ongoing -> add(task, AttemptResult.ONGOING, "", false);
            case Result.Failure failure -> add(task, AttemptResult.FAILURE, failure.detail(),
                    task.operation != Operation.ACTION && !task.isCallback());
            case Result.Unknown unknown -> add(task, resultOf(unknown.trouble()), unknown.detail(), true);
            case Result.HandedBack notSent -> {
                // Not an attempt.
            }
        }
    }

    private static AttemptResult resultOf(Trouble trouble) {
        return switch (trouble) {
            case NOT_CONNECTED -> AttemptResult.NOT_CONNECTED;
            case TIMED_OUT -> AttemptResult.TIMED_OUT;
            case CONNECTION_LOST -> AttemptResult.CONNECTION_LOST;
            case UNEXPECTED_ANSWER -> AttemptResult.UNEXPECTED_ANSWER;
            case NOT_ALLOWED -> AttemptResult.NOT_ALLOWED;
            case NO_BODY -> AttemptResult.NO_BODY;
            case WORKER_LOST -> AttemptResult.WORKER_LOST;
        };
    }

    private void add(Task task, AttemptResult result, String error, boolean hasFailed) {
        long now = clock.nanos();
        task.tookMillis = Math.clamp((now - task.startedAtNanos) / 1_000_000, 0, Integer.MAX_VALUE);
        Attempt attempt = new Attempt(task.branchId(), task.operation, task.attempts, task.startedWallMillis,
                task.tookMillis, result, ResultHandler.loggable(error));
        // The stored summary describes an immediate success completely, so healthy traffic does not evict the retries of stuck calls.
        boolean isStored = result == AttemptResult.SUCCESS && task.attempts == 1 && task.phase == Task.Phase.IN_FLIGHT
                && !task.isCallback() && storesSummaries.getAsBoolean();
        if (!isStored) {
            attempts.add(task.transaction, task.branchIndex, attempt);
        }
        historyOf(task.target, now).add(attempt, hasFailed, now);
    }

    private TrafficHistory historyOf(Target target, long nowNanos) {
        dropExpired(nowNanos);
        Tracked known = tracked.get(target.name);
        if (known == null) {
            if (tracked.size() == MAX_PARTICIPANTS) {
                overflow = overflow == null ? new TrafficHistory(clock) : overflow;
                return overflow;
            }
            known = new Tracked(Address.authority(target.url), target.partition(), new TrafficHistory(clock));
        }
        tracked.putLast(target.name, known);
        return known.history;
    }

    private void dropExpired(long nowNanos) {
        while (!tracked.isEmpty() && tracked.firstEntry().getValue().history.isExpired(nowNanos)) {
            tracked.pollFirstEntry();
        }
        if (overflow != null && overflow.isExpired(nowNanos)) {
            overflow = null;
        }
    }

    /** The recorded attempts of one transaction. */
    public Attempts attempts(Transaction transaction) {
        return attempts.of(transaction, sinceWallMillis);
    }

    /** Combines the histories with the dispatcher's current state; most pending calls first. */
    ParticipantList participants(Map<String, Target> targets, Collection<List<Task>> tasks) {
        dropExpired(clock.nanos());
        Map<String, PendingCount> pending = new HashMap<>();
        tracked.keySet().forEach(name -> pending.put(name, new PendingCount()));
        for (List<Task> ofTransaction : tasks) {
            for (Task task : ofTransaction) {
                if (task.phase != Task.Phase.SCHEDULED && task.phase != Task.Phase.ANSWERED
                        && !task.target.url.isEmpty()) {
                    pending.computeIfAbsent(task.target.name, name -> new PendingCount()).add(task);
                }
            }
        }
        TrafficHistory noCalls = new TrafficHistory(clock);
        List<Participant> participants = pending.entrySet().stream()
                .sorted(Comparator.<Map.Entry<String, PendingCount>>comparingInt(entry -> -entry.getValue().calls)
                        .thenComparing(Map.Entry::getKey))
                .limit(MAX_PARTICIPANTS).map(entry -> {
                    Target target = targets.get(entry.getKey());
                    Tracked known = tracked.get(entry.getKey());
                    if (known == null) {
                        Objects.requireNonNull(target, "a pending call keeps its target");
                        known = new Tracked(Address.authority(target.url), target.partition(), noCalls);
                    }
                    PendingCount count = entry.getValue();
                    return new Participant(known.authority, known.partition,
                            target == null ? null : target.openBreaker(clock),
                            new Backlog(count.calls, count.inFlight, count.oldestWallMillis), known.history.summary());
                }).toList();
        return new ParticipantList(sinceWallMillis, overflow == null && participants.size() == pending.size(),
                participants);
    }
}
