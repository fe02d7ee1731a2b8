package io.holdfast.engine.dispatch;

import io.holdfast.api.Operation;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.CallSummary;
import io.holdfast.core.Command;
import io.holdfast.core.Text;
import io.holdfast.engine.Clock;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.ErrorTexts;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.codec.WellFormed;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Acts on the result of a call that is still owed. A definite answer becomes a command for the log. After any other result
 * the call is repeated, and errors that operators should see are logged. Owned by the dispatcher.
 */
final class ResultHandler {

    /** A participant that is asked once a day is still asked. */
    private static final long MAX_ONGOING_MILLIS = 86_400_000;

    private final Outbox outbox;
    private final Clock clock;
    private final RandomGenerator random;
    private final DispatchOptions options;
    private final OwedCalls owed;
    private final CallScheduler scheduler;
    private final ActiveTargets activeTargets;
    private long callsFailed;

    ResultHandler(Outbox outbox, Clock clock, RandomGenerator random, DispatchOptions options, OwedCalls owed,
            CallScheduler scheduler, ActiveTargets activeTargets) {
        this.outbox = outbox;
        this.clock = clock;
        this.random = random;
        this.options = options;
        this.owed = owed;
        this.scheduler = scheduler;
        this.activeTargets = activeTargets;
    }

    void conclude(Task task, Result result) {
        if (task.isCallback() && (result instanceof Result.Success || result instanceof Result.Failure)) {
            concludeCallback(task, result);
            return;
        }
        if (result instanceof Result.Ongoing && task.operation == Operation.ACTION
                && task.transaction.terms().policy().retryLimit() > 0
                && task.transaction.terms().attributes().isOfDtm()) {
            // The retry limit of dtm's clients counts every answer that is not final.
            outbox.propose(new Command.AttemptFailed(task.gid(), task.branchIndex, "ongoing"));
        } else if (result instanceof Result.Ongoing && !task.isCallback()) {
            replaceLoggedError(task);
        }
        switch (result) {
            case Result.Success success -> answer(task, true, success.alreadyDone(), "");
            case Result.Failure failure -> {
                if (task.operation == Operation.ACTION || task.branch().canBlock()) {
                    answer(task, false, false, loggable(failure.detail()));
                } else {
                    // Phase 2 cannot fail: the decision stands, whatever the participant answers.
                    failed(task, "returned FAILURE, which is valid only for an action: " + failure.detail(),
                            "returned FAILURE");
                }
            }
            case Result.Ongoing ongoing -> {
                PlannedWaits.ongoing(task, ongoing.askAgainMillis());
                task.lastError = PendingCall.ONGOING;
                task.failures = 0;
                long millis = ongoing.askAgainMillis() > 0
                        ? Math.min(MAX_ONGOING_MILLIS, ongoing.askAgainMillis())
                        : task.transaction.terms().policy().ongoingMillis();
                scheduler.retryAfter(task, millis * 1_000_000L);
                logPlannedWait(owed.of(task.gid()));
            }
            case Result.Unknown unknown -> failed(task, unknown.detail(), errorClass(unknown));
            case Result.HandedBack nothing -> {
                task.attempts--;
                scheduler.enqueue(task);
            }
        }
    }

    private void concludeCallback(Task task, Result response) {
        Command.Resolve decision = Callbacks.decision(task.transaction, response);
        if (decision == null) {
            String detail = response instanceof Result.Failure failure
                    ? failure.detail()
                    : "the owner responded with success, but has not ended the workflow";
            failed(task, detail, detail);
        } else {
            outbox.resolve(task.transaction, decision);
            // The decision withdraws the task, unless an activation of new rules has overtaken it.
            scheduler.delay(task, task.transaction.terms().policy().retryBaseMillis());
        }
    }

    private void answer(Task task, boolean success, boolean alreadyDone, String detail) {
        task.phase = Task.Phase.ANSWERED;
        activeTargets.completed(task, clock.nanos());
        Command answered = new Command.Answered(task.gid(), task.branchIndex, task.operation, success, alreadyDone,
                detail,
                storesSummaries()
                        ? new CallSummary(task.attempts, task.firstStartedWallMillis, task.tookMillis)
                        : null);
        if (success && task.confirmWait != null) {
            outbox.proposeSoon(answered);
            task.confirmWait.confirmed();
        } else if (success && task.endsUnawaitedSaga()) {
            outbox.proposeSoon(answered);
        } else {
            outbox.propose(answered);
        }
    }

    private void failed(Task task, String reported, String reportedClass) {
        String detail = loggable(reported);
        String errorClass = loggable(reportedClass);
        task.failures++;
        callsFailed++;
        task.lastError = detail;
        CallPolicy policy = task.transaction.terms().policy();
        if (task.operation == Operation.ACTION && policy.retryLimit() > 0) {
            task.notedError = detail;
            outbox.propose(new Command.AttemptFailed(task.gid(), task.branchIndex, detail));
        } else if (!task.isCallback()) {
            noteError(task, errorClass);
        }
        if (task.failures == options.attentionAttempts()) {
            outbox.propose(new Command.AttentionNeeded(task.gid(),
                    task.description() + " at " + task.target.name + " failed " + task.failures
                            + " times, last: " + detail));
        }
        scheduler.retryAfter(task, Backoff.afterFailureNanos(policy, task.failures, random));
    }

    private void noteError(Task task, String errorClass) {
        long now = clock.nanos();
        boolean longAgo = task.notedError.isEmpty()
                || now - task.notedAtNanos >= options.errorNoteMillis() * 1_000_000L;
        // A single failure before a success is not worth a log record.
        if (task.failures >= 2 && !task.notedError.equals(errorClass) && longAgo) {
            task.notedError = errorClass;
            task.notedAtNanos = now;
            outbox.propose(new Command.ErrorNoted(task.gid(), task.branchIndex, task.operation, errorClass));
        }
    }

    /** The participant responds again, so filters and the next leader must not see its earlier error. */
    private void replaceLoggedError(Task task) {
        String logged = task.notedError.isEmpty() ? task.branch().lastError() : task.notedError;
        if (!logged.isEmpty() && !logged.equals(PendingCall.ONGOING)) {
            task.notedError = PendingCall.ONGOING;
            task.notedAtNanos = clock.nanos();
            outbox.propose(new Command.ErrorNoted(task.gid(), task.branchIndex, task.operation, PendingCall.ONGOING));
        }
    }

    /** Logs that a transaction waits by design, if all of these, its calls, do. */
    void logPlannedWait(List<Task> tasks) {
        Command.WaitPlanned planned = PlannedWaits.command(tasks, clock.nanos());
        if (planned != null && outbox.activeVersion() >= planned.neededVersion()) {
            outbox.propose(planned);
        }
    }

    boolean storesSummaries() {
        return outbox.activeVersion() >= CallSummary.SINCE_VERSION;
    }

    /** Calls that ended without a definite answer since this process started. */
    long callsFailed() {
        return callsFailed;
    }

    /**
     * Participants may send malformed text, or more than an entry can hold. Neither may stop this thread or block the
     * log.
     */
    static String loggable(String text) {
        return WellFormed.repaired(Text.clip(ErrorTexts.redact(text)));
    }

    static String errorClass(Result.Unknown unknown) {
        return switch (unknown.trouble()) {
            case NOT_CONNECTED -> "no connection";
            case TIMED_OUT -> "response timed out";
            case CONNECTION_LOST -> "connection lost";
            case UNEXPECTED_ANSWER -> unknown.detail();
            case NOT_ALLOWED -> "address not allowed";
            case NO_BODY -> "payload cannot be read";
            case WORKER_LOST -> "worker lost";
        };
    }
}
