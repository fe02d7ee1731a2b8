package io.holdfast.engine.dispatch;

import io.holdfast.api.Operation;
import io.holdfast.core.Branch;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.Outcome.Obligation;
import io.holdfast.core.Transaction;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One owed call and its attempts so far. Owned by the dispatcher. */
final class Task {

    /** The state of a task. */
    enum Phase {
        /** Among the {@link DelayedCalls}. */
        SCHEDULED,
        /** In a queue of its target. */
        QUEUED,
        /** Waiting for its due time. */
        WAITING,
        /** Waiting for another call of its lane to end. */
        BEHIND,
        /** Under way. */
        IN_FLIGHT,
        /** Answered; the log does not contain the answer yet. */
        ANSWERED,
        /** No longer owed. */
        WITHDRAWN
    }

    /** Replaced when an address in it changes. */
    Transaction transaction;
    final int branchIndex;
    final Operation operation;
    final Endpoint endpoint;
    final Target target;
    final Lane lane;
    /** A second lane that the call occupies, if any. */
    final @Nullable Lane database;
    /** The lane that it waits for while it is {@link Phase#BEHIND}. */
    Lane awaited;
    final boolean isBackground;
    Phase phase = Phase.QUEUED;
    /** Failed attempts since the last answer "ongoing". */
    int failures;
    int attempts;
    /** When the last attempt began; meaningless before the first. */
    long startedAtNanos;
    long startedWallMillis;
    long firstStartedWallMillis;
    /** The duration of the last attempt that has ended. */
    int tookMillis;
    String lastError = "";
    /** The kind of error that was logged last, and when. */
    String notedError = "";
    long notedAtNanos;
    /** See {@link PlannedWaits}. */
    boolean lastWaitWasPlanned;
    boolean failedBeforeLastWait;
    long dueNanos;
    /** Orders scheduled tasks that have the same due time. */
    long scheduleOrder;
    /** Grows when the due time changes, which invalidates older positions in the queue of due times. */
    int timing;
    boolean fresh = true;
    /** Whether an attempt, also of an earlier leader, may have taken effect without a definite response. */
    boolean mayHaveArrived;
    /** Whether the call under way is the probe of an open breaker. */
    boolean probe;
    /** Null unless the caller waits for this Confirm. */
    @Nullable
    ConfirmWait confirmWait;

    Task(Obligation obligation, Endpoint endpoint) {
        this.transaction = obligation.transaction();
        this.branchIndex = obligation.branchIndex();
        this.operation = obligation.operation();
        this.endpoint = endpoint;
        this.target = endpoint.target;
        this.isBackground = !CallQueue.isInteractive(transaction.kind());
        this.lane = Lane.of(transaction, branchIndex, url());
        this.database = lane instanceof Lane.OfParticipant ? Lane.ofDatabase(transaction, url()) : null;
        this.awaited = lane;
        this.mayHaveArrived = transaction.isRestored() || wasPausedInItsState(transaction);
    }

    /** A pause withdraws the tasks of a transaction, and with them the knowledge of their attempts. */
    private static boolean wasPausedInItsState(Transaction transaction) {
        for (Transaction.Audit line : transaction.audit()) {
            if (line.action() == Command.OperatorAction.PAUSE && line.stateBefore() == transaction.state()) {
                return true;
            }
        }
        return false;
    }

    String gid() {
        return transaction.gid();
    }

    Branch branch() {
        return transaction.branches().get(branchIndex);
    }

    String url() {
        return isCallback() ? callback().url() : branch().url(operation);
    }

    /** Whether it is the last action of a Saga whose submitter does not wait for the result. */
    boolean endsUnawaitedSaga() {
        return operation == Operation.ACTION && branchIndex == transaction.branches().size() - 1
                && !transaction.terms().order().concurrent()
                && transaction.terms().attributes().isOfDtm() && !transaction.terms().attributes().waitResult();
    }

    boolean isCallback() {
        return branchIndex == Obligation.OWNER;
    }

    /** Whether it is a scheduled callback that an operator may start early. Without an address, that would send an uncommitted message. */
    boolean canBeAdvanced() {
        return phase == Phase.SCHEDULED && isCallback() && !url().isEmpty();
    }

    Callback callback() {
        return Objects.requireNonNull(transaction.callback());
    }

    String branchId() {
        return isCallback() ? Callbacks.branchId(transaction) : branch().branchId();
    }

    /** The operation as its receiver sees it. */
    Operation sentOperation() {
        return isCallback() ? Callbacks.operation(transaction) : operation;
    }

    /** Names the call in messages. */
    String description() {
        return isCallback() ? "the callback" : operation.wireName() + " of branch " + branchId();
    }

    boolean is(Obligation obligation) {
        return branchIndex == obligation.branchIndex() && operation == obligation.operation();
    }
}
