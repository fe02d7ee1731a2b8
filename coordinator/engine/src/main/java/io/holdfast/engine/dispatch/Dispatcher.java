package io.holdfast.engine.dispatch;

import io.holdfast.api.internal.SignalAddress;
import io.holdfast.core.Attributes;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Outcome.Obligation;
import io.holdfast.core.Payload;
import io.holdfast.core.Transaction;
import io.holdfast.engine.CallHistory;
import io.holdfast.engine.Clock;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.EngineFigures;
import io.holdfast.engine.Participants;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Makes the calls that the core owes. {@link CallScheduler} selects the next call, {@link Lanes} holds it back while it must
 * follow another one, and {@link ResultHandler} logs its answer or plans the next attempt.
 * <p>
 * A withdrawn call is never started, so the dispatcher calls nothing that the log does not owe. If a call is under way when
 * it is withdrawn, the core ignores its answer.
 * <p>
 * One thread calls every method except the constructor; {@link Outbox#ended} passes the results of calls to that thread.
 */
public final class Dispatcher {

    private final Participants participants;
    private final Outbox outbox;
    private final Clock clock;
    private final OwedCalls owed = new OwedCalls();
    private final Targets targets;
    private final ActiveTargets activeTargets;
    private final CallScheduler scheduler;
    private final Lanes lanes;
    private final ResultHandler results;
    private final CallRecorder recorder;
    // Method references are kept in fields, so that no call allocates one.
    private final Predicate<Task> start = this::start;
    private final Consumer<Task> withdraw = this::withdraw;
    private long bootNumber;
    private long epochSequence;
    private boolean draining;
    private long callsStarted;

    public Dispatcher(Participants participants, Outbox outbox, Clock clock, RandomGenerator random,
            DispatchOptions options) {
        this.participants = participants;
        this.outbox = outbox;
        this.clock = clock;
        this.targets = new Targets(participants, clock, random, options);
        this.activeTargets = new ActiveTargets(participants, clock.nanos());
        this.scheduler = new CallScheduler(participants, clock, options.maxInFlight(), targets,
                new DelayedCalls(clock, outbox::logicalNowMillis));
        this.lanes = new Lanes(owed, scheduler::enqueue);
        this.results = new ResultHandler(outbox, clock, random, options, owed, scheduler, activeTargets);
        this.recorder = new CallRecorder(clock, results::storesSummaries);
    }

    /** Sets the first part of the epochs that calls carry. */
    public void boot(long number) {
        bootNumber = number;
        recorder.restart();
    }

    /** Adds calls that are owed from now on. */
    public void owe(List<Obligation> obligations) {
        for (Obligation obligation : obligations) {
            Task task = targets.newTask(obligation);
            owed.add(task);
            scheduler.add(task);
        }
    }

    /** Adds the calls that an earlier leader may have made. */
    public void inherit(List<Obligation> obligations) {
        owe(obligations);
        owed.all().forEach(tasks -> tasks.forEach(task -> task.mayHaveArrived = true));
    }

    /** See {@link ConfirmWait#attach}. */
    public void awaitConfirms(Transaction decided, Runnable delivered) {
        ConfirmWait.attach(decided, owed.of(decided.gid()), delivered);
    }

    /** Uses the addresses of these transactions from the next attempt on. A call in flight continues, and its response counts. */
    public void rebind(List<Transaction> transactions) {
        for (Transaction transaction : transactions) {
            for (Task task : List.copyOf(owed.of(transaction.gid()))) {
                if (task.isCallback()) {
                    postpone(task, transaction);
                }
                task.transaction = transaction;
                moveIfRebound(task);
            }
        }
    }

    /** The owner is running the workflow, so a callback would start a second run. Only a recorded step resets the backoff. */
    private void postpone(Task callback, Transaction workflow) {
        if (workflow.branches().size() > callback.transaction.branches().size()) {
            callback.failures = 0;
        }
        if (callback.phase != Task.Phase.IN_FLIGHT) {
            stopWaiting(callback);
            scheduler.delay(callback, Objects.requireNonNull(workflow.callback()).afterMillis());
        }
    }

    /** Moves a waiting task to the target of its current address, so that its failures do not open the breaker of the old one. */
    private void moveIfRebound(Task task) {
        boolean waits = task.phase == Task.Phase.QUEUED || task.phase == Task.Phase.WAITING
                || task.phase == Task.Phase.BEHIND;
        if (!waits || !targets.hasMoved(task)) {
            return;
        }
        withdraw(task);
        Task moved = targets.newTask(new Obligation(task.transaction, task.branchIndex, task.operation));
        moved.attempts = task.attempts;
        moved.mayHaveArrived = task.mayHaveArrived;
        moved.firstStartedWallMillis = task.firstStartedWallMillis;
        moved.startedAtNanos = task.startedAtNanos;
        moved.lastError = task.lastError;
        owed.replace(task, moved);
        scheduler.enqueue(moved);
    }

    /** Removes calls that are no longer owed. */
    public void withdraw(List<Obligation> obligations) {
        for (Obligation obligation : obligations) {
            List<Task> remaining = owed.remove(obligation, withdraw);
            if (!remaining.isEmpty()) {
                results.logPlannedWait(remaining);
            }
        }
    }

    /** Removes all owed calls, because this node no longer leads. */
    public void withdrawAll() {
        owed.all().forEach(tasks -> tasks.forEach(withdraw));
        owed.clear();
    }

    private void withdraw(Task task) {
        stopWaiting(task);
        task.phase = Task.Phase.WITHDRAWN;
        lanes.withdrawn(task);
        task.endpoint.released();
        scheduler.forgetIfUnused(task);
    }

    private void stopWaiting(Task task) {
        scheduler.stopWaiting(task);
        lanes.stopWaiting(task);
    }

    /** Skips the back-off of all owed calls of these transactions, and the wait for a callback. A delay stays. */
    public void nudge(List<String> gids) {
        for (String gid : gids) {
            for (Task task : owed.of(gid)) {
                task.target.probeNow(clock.nanos());
                if (task.phase == Task.Phase.WAITING || task.canBeAdvanced()) {
                    stopWaiting(task);
                    scheduler.enqueue(task);
                } else {
                    scheduler.enterRound(task.target);
                }
            }
        }
    }

    /** Calls what waits for an address that can be reached again, in one partition or, if that is empty, in all. */
    public void reachable(String address, String partition) {
        for (Target target : targets.at(address, partition)) {
            target.probeNow(clock.nanos());
            scheduler.wakeAll(target);
            scheduler.enterRound(target);
        }
    }

    /** Starts no more calls; those under way may end. */
    public void drain() {
        draining = true;
    }

    /** Starts what is due. Returns how many calls it started. */
    public int poll() {
        scheduler.wakeDue();
        if (draining) {
            return 0;
        }
        long now = clock.nanos();
        activeTargets.sampleIfDue(targets.byName(), now);
        return scheduler.startCalls(now, start);
    }

    /** How long {@link #poll} has nothing to do unless something arrives; {@link Long#MAX_VALUE} for ever. */
    public long idleNanos() {
        return draining ? Long.MAX_VALUE : scheduler.idleNanos();
    }

    /** Returns false if the task has to wait for another call of its transaction. */
    private boolean start(Task task) {
        if (!lanes.tryEnter(task)) {
            return false;
        }
        task.phase = Task.Phase.IN_FLIGHT;
        task.fresh = false;
        task.attempts++;
        task.startedAtNanos = clock.nanos();
        task.startedWallMillis = clock.wallMillis();
        if (task.attempts == 1) {
            task.firstStartedWallMillis = task.startedWallMillis;
        }
        task.probe = task.target.started(task.endpoint, task.startedAtNanos);
        scheduler.started(task);
        callsStarted++;
        send(task);
        return true;
    }

    private void send(Task task) {
        if (task.url().isEmpty()) {
            // A message without a callback address counts as committed.
            outbox.ended(task, new Result.Success(false));
            return;
        }
        Payload body;
        try {
            body = task.isCallback()
                    ? Callbacks.body(task.transaction)
                    : outbox.body(task.transaction, task.branchIndex, task.operation);
        } catch (StorageException e) {
            outbox.ended(task, new Result.Unknown(Participants.Trouble.NO_BODY, String.valueOf(e.getMessage())));
            return;
        }
        SignalAddress signal = SignalAddress.tryParse(task.url());
        if (signal != null) {
            SignalCalls.send(task, signal, body, outbox);
            return;
        }
        Attributes attributes = task.transaction.terms().attributes();
        CallPolicy policy = task.transaction.terms().policy();
        participants.callFor(task.transaction,
                new Participants.Call(task.gid(), task.transaction.mode(), task.branchId(), task.sentOperation(),
                        task.url(), body, CallHeaders.of(task.transaction), policy.requestTimeoutMillis(),
                        attributes.traceparent(), attributes.wire(),
                        bootNumber + "." + ++epochSequence, task.mayHaveArrived),
                result -> outbox.ended(task, result));
    }

    /** Takes the result of a call, on the agent's thread. */
    public void ended(Object ticket, Result result) {
        Task task = (Task) ticket;
        recorder.ended(task, result);
        task.mayHaveArrived |= result instanceof Result.Unknown unknown && unknown.trouble().mayHaveArrived();
        scheduler.ended(task);
        lanes.leave(task);
        // Wakes the others before this task begins to wait: it has had its turn.
        if (targets.ended(task, result)) {
            scheduler.wakeAll(task.target);
        }
        if (task.phase == Task.Phase.IN_FLIGHT) {
            results.conclude(task, result);
        }
        scheduler.enterRound(task.target);
        scheduler.forgetIfUnused(task);
        moveIfRebound(task);
    }

    public EngineFigures.Calls figures() {
        return new EngineFigures.Calls(scheduler.inFlight(), scheduler.waitingForRoom(), owed.all().size(),
                targets.openBreakers(), callsStarted, results.callsFailed(), targets.unreachable(),
                targets.branchBacklog());
    }

    public CallRecorder recorder() {
        return recorder;
    }

    /** The state and history of each participant. Visits every pending call. */
    public CallHistory.ParticipantList participants() {
        return recorder.participants(targets.byName(), owed.all());
    }

    /** Diagnostics of one transaction. */
    public List<PendingCall> pending(String gid) {
        long now = clock.nanos();
        List<PendingCall> calls = new ArrayList<>();
        for (Task task : owed.of(gid)) {
            long wait = scheduler.remainingNanos(task, now);
            long ago = task.attempts == 0 ? -1 : (now - task.startedAtNanos) / 1_000_000;
            boolean isBlocked = task.phase == Task.Phase.QUEUED && task.target.isOpen();
            String error = isBlocked ? task.target.connectError : task.lastError;
            calls.add(new PendingCall(task.branchIndex, task.operation.wireName(), task.attempts, error, ago,
                    wait / 1_000_000, task.phase == Task.Phase.IN_FLIGHT,
                    task.phase == Task.Phase.QUEUED && !task.target.isOpen() && !scheduler.hasRoom()));
        }
        return calls;
    }

    /** Whether no trace of earlier calls is left in memory. For tests. */
    boolean remembersNothing() {
        return owed.all().isEmpty() && lanes.isEmpty() && targets.isEmpty() && scheduler.isEmpty();
    }
}
