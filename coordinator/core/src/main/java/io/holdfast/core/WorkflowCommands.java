package io.holdfast.core;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the signals, waits and results of workflows. The log orders a signal and a timeout, so exactly one of them ends a wait, and the
 * sender of a signal is told which.
 */
final class WorkflowCommands {

    static final int MAX_SIGNALS = 1_000;
    /** For the signals of one Saga that its workflows have yet to record. */
    static final int MAX_PAYLOAD_BYTES = 1 << 20;

    private final TransactionTable ledger;
    private final SharedTexts names = new SharedTexts();

    WorkflowCommands(TransactionTable ledger) {
        this.ledger = ledger;
    }

    Reply apply(Command.OfWorkflow command, int activeVersion) {
        if (activeVersion < command.neededVersion()) {
            return Command.OfWorkflow.unsupported();
        }
        Live live = ledger.live(command.gid());
        if (live == null) {
            return Reply.notFound(command.gid());
        }
        if (live.now.state() != State.RUNNING || live.now.hasSucceeded()) {
            return afterDecision(command, live.now);
        }
        return switch (command) {
            case Command.SendSignal send -> send.isReceived() ? restore(live, send) : send(live, send);
            case Command.Await await -> await(live, await);
            case Command.ReportResult report -> report(live, report);
        };
    }

    static Reply afterDecision(Command.OfWorkflow command, Transaction saga) {
        if (!(command instanceof Command.SendSignal send)) {
            return Reply.refused(ErrorCode.WRONG_STATE, "the workflow no longer runs; the state is " + saga.state(),
                    saga);
        }
        Signal known = saga.workflow().signal(send.name(), send.id());
        if (known != null && known.isReceived()) {
            return new Reply.Done(saga, false);
        }
        return saga.isRestored() && !saga.workflow().expiredNames().contains(send.name())
                ? Reply.refused(ErrorCode.UNKNOWN_OUTCOME,
                        "workflow " + saga.gid() + " has ended, and may have received"
                                + " signal " + send.name() + " before the coordinator was restored. Check its data",
                        saga)
                : tooLate(send, "it has ended or was cancelled", saga);
    }

    private static Reply tooLate(Command.SendSignal send, String why, Transaction saga) {
        return Reply.refused(ErrorCode.TOO_LATE,
                "signal " + send.name() + " is too late for workflow " + saga.gid() + ": " + why, saga);
    }

    private Reply send(Live live, Command.SendSignal send) {
        Transaction saga = live.now;
        if (saga.workflow().signal(send.name(), send.id()) != null) {
            return new Reply.Done(saga, false);
        }
        Wait open = saga.openWaits().stream().filter(wait -> wait.name().equals(send.name())).findFirst().orElse(null);
        Reply refusal = open == null ? afterTimeout(send, saga) : null;
        refusal = refusal == null ? overLimit(send, saga) : refusal;
        if (refusal != null) {
            return refusal;
        }
        Signal signal = new Signal(names.shared(send.name()), send.id(), send.payload(), ledger.wallMillis(),
                open != null);
        Draft draft = ledger.draft(live);
        draft.workflow = draft.workflow.withLast(signal);
        if (open != null) {
            draft.workflow = draft.workflow.with(open.endedBy(signal));
            draft.progress();
        } else if (saga.workflow().waits().stream().anyMatch(wait -> wait.name().equals(send.name())
                && !saga.branches().get(wait.branchIndex()).lastError().isEmpty())) {
            // The workflow may be failing on a signal that this one corrects.
            ledger.changes.nudge(saga.gid());
        }
        return commit(live, draft);
    }

    /** A repetition of the signal then succeeds without an effect, as it did before the restore. */
    private Reply restore(Live live, Command.SendSignal send) {
        Signal known = live.now.workflow().signal(send.name(), send.id());
        if (known != null && known.isReceived()) {
            return new Reply.Done(live.now, false);
        }
        Reply refusal = known == null ? overLimit(send, live.now) : null;
        if (refusal != null) {
            return refusal;
        }
        Draft draft = ledger.draft(live);
        draft.workflow = draft.workflow
                .withLast(new Signal(names.shared(send.name()), send.id(), Payload.EMPTY, ledger.wallMillis(), true));
        return commit(live, draft);
    }

    /** Null unless the last wait for the signal has timed out. */
    private static @Nullable Reply afterTimeout(Command.SendSignal send, Transaction saga) {
        if (!saga.workflow().expiredNames().contains(send.name())) {
            return null;
        }
        return saga.mayAwaitAgain(send.name())
                ? Reply.refused(ErrorCode.UNKNOWN_OUTCOME, "the wait for signal " + send.name() + " has timed out, and"
                        + " the workflow may wait for it again. The signal was not stored: retry", saga)
                : tooLate(send, "its wait has timed out", saga);
    }

    private @Nullable Reply overLimit(Command.SendSignal send, Transaction saga) {
        if (saga.workflow().signals().size() >= MAX_SIGNALS) {
            return Reply.refused(ErrorCode.TOO_LARGE, "a Saga takes at most " + MAX_SIGNALS + " signals", saga);
        }
        if (saga.workflow().payloadBytes() + send.payload().sizeBytes() > MAX_PAYLOAD_BYTES) {
            return Reply.refused(ErrorCode.OVERLOADED, "the signals that workflow " + saga.gid() + " has not received"
                    + " yet would exceed " + MAX_PAYLOAD_BYTES + " bytes: retry later", saga);
        }
        return ledger.isFullForBranches()
                ? Reply.refused(ErrorCode.OVERLOADED,
                        "unfinished transactions take " + ledger.liveBytes() + " bytes: retry later", saga)
                : null;
    }

    private Reply await(Live live, Command.Await await) {
        Transaction saga = live.now;
        int index = saga.indexOf(await.branchId());
        if (!isRunning(saga, index)) {
            return notRunning(await.branchId(), saga);
        }
        Wait last = saga.workflow().waitOf(index);
        if (last != null && (last.step() > await.step() || last.step() == await.step() && !await.is(last))) {
            return Reply.refused(ErrorCode.WRONG_STATE,
                    "branch " + await.branchId() + " has reached another wait, at step " + last.step(), saga);
        }
        Draft draft = ledger.draft(live);
        if (last == null || last.step() < await.step()) {
            begin(draft, index, await, last);
        } else if (last.status() == Wait.Status.UNVERIFIED) {
            if (last.name().isEmpty()) {
                draft.workflow = draft.workflow.with(last.with(Wait.Status.SUSPENDED));
            } else {
                // No signal could arrive while it was held, so it starts again in full, as a deadline does.
                begin(draft, index, await, null);
            }
        } else if (last.status() == Wait.Status.SIGNALLED && last.signalId().equals(await.unreadableId())) {
            Signal unreadable = Objects.requireNonNull(draft.workflow.signal(last.name(), last.signalId()));
            draft.workflow = draft.workflow.withLast(unreadable.withReceived(false));
            takeSignal(draft, last);
        } else {
            return new Reply.Done(saga, false);
        }
        return commit(live, draft);
    }

    /** @param recorded the previous wait, whose result the workflow has recorded by now */
    private void begin(Draft draft, int index, Command.Await await, @Nullable Wait recorded) {
        Signal received = recorded == null ? null : draft.workflow.signal(recorded.name(), recorded.signalId());
        if (received != null) {
            draft.workflow = draft.workflow.with(received.withoutPayload());
        }
        long millis = await.timeoutMillis();
        Wait wait = new Wait(index, await.step(), names.shared(await.name()), ledger.nowMillis() + millis,
                ledger.wallMillis() + millis, millis == 0 ? Wait.Status.TIMED_OUT : Wait.Status.SUSPENDED, "");
        draft.workflow = draft.workflow.withExpired(wait.name(), false).with(wait);
        takeSignal(draft, wait);
        draft.replaceBranch(index, draft.branch(index).withOutcomeNote(false, ""));
        draft.progress();
    }

    private static void takeSignal(Draft draft, Wait wait) {
        Signal next = draft.workflow.nextSignal(wait.name());
        if (next != null) {
            draft.workflow = draft.workflow.with(next.withReceived(true)).with(wait.endedBy(next));
        }
    }

    /** Ends the waits whose time is over. */
    static void expire(Transaction saga, Draft draft, long nowMillis) {
        for (Wait wait : saga.openWaits()) {
            if (!saga.isHeld() && wait.isTimed() && wait.untilMillis() <= nowMillis) {
                draft.workflow = draft.workflow.with(wait.with(Wait.Status.TIMED_OUT))
                        .withExpired(wait.name(), !wait.name().isEmpty());
                draft.progress();
            }
        }
    }

    /** Calls the waiting workflows of a restored Saga once, because their databases may be ahead of the backup. */
    static void verifyWaits(Transaction saga, Draft draft) {
        saga.openWaits().forEach(wait -> draft.workflow = draft.workflow.with(wait.with(Wait.Status.UNVERIFIED)));
    }

    private Reply report(Live live, Command.ReportResult report) {
        if (!isRunning(live.now, live.now.indexOf(report.branchId()))) {
            return notRunning(report.branchId(), live.now);
        }
        if (live.now.workflow().result().equals(report.result())) {
            return new Reply.Done(live.now, false);
        }
        Draft draft = ledger.draft(live);
        draft.workflow = draft.workflow.withResult(report.result());
        return commit(live, draft);
    }

    private static boolean isRunning(Transaction saga, int branchIndex) {
        return branchIndex >= 0 && Owed.isOwed(saga, branchIndex, Operation.ACTION);
    }

    private static Reply notRunning(String branchId, Transaction saga) {
        return Reply.refused(ErrorCode.WRONG_STATE, Text.clip("branch " + branchId + " has no running action"), saga);
    }

    private Reply commit(Live live, Draft draft) {
        ledger.commit(live, draft);
        return new Reply.Done(live.now, true);
    }
}
