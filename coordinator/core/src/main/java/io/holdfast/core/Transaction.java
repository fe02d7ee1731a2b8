package io.holdfast.core;

import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable state of a global transaction. A change creates a new object, so other threads may read this one.
 *
 * @param terms              what was fixed at the beginning
 * @param branches           in the order of registration; the position is the branch index
 * @param reason             why it was cancelled or compensated; empty otherwise
 * @param updatedWallMillis  wall time of the last change
 * @param decidedWallMillis  wall time of the decision; 0 while undecided
 * @param finishedWallMillis wall time of the end; 0 while unfinished
 * @param progressAtMillis   logical time of the last change of state or of a branch
 * @param failedAttempts     failed attempts that count against the retry limit
 * @param paused             why an operator paused it; empty if not paused
 * @param attention          why an operator should look at it; empty if there is no need
 * @param audit              what operators did, oldest first
 * @param heartbeatAtMillis  logical time at which its caller last said that it is alive; 0 for never
 * @param hold               whether it comes from a restored backup
 */
public record Transaction(TransactionSpec terms, State state, List<Branch> branches, String reason,
        long updatedWallMillis,
        long decidedWallMillis, long finishedWallMillis, long progressAtMillis, int failedAttempts, String paused,
        String attention,
        List<Audit> audit, long heartbeatAtMillis, Hold hold, WorkflowState workflow) {

    public Transaction {
        branches = List.copyOf(branches);
        audit = List.copyOf(audit);
    }

    /** A transaction whose caller never sent a heartbeat. */
    public Transaction(TransactionSpec terms, State state, List<Branch> branches, String reason, long updatedWallMillis,
            long decidedWallMillis, long finishedWallMillis, long progressAtMillis, int failedAttempts, String paused,
            String attention, List<Audit> audit) {
        this(terms, state, branches, reason, updatedWallMillis, decidedWallMillis, finishedWallMillis, progressAtMillis,
                failedAttempts, paused, attention, audit, 0, Hold.NONE, WorkflowState.NONE);
    }

    /** One line of the audit trail. */
    public record Audit(long wallMillis, Command.OperatorAction action, String actor, String reason,
            State stateBefore) {}

    public String gid() {
        return terms.gid();
    }

    public Mode mode() {
        return terms.mode();
    }

    public TransactionKind kind() {
        return terms.kindTerms().kind();
    }

    /** Whether it is undecided and only its owner can decide it. */
    public boolean isPrepared() {
        return state == State.TRYING && terms.kindTerms() instanceof KindTerms.Owned;
    }

    /** How its owner is reached; null if it was never prepared. */
    public @Nullable Callback callback() {
        return terms.kindTerms() instanceof KindTerms.Owned owned ? owned.callback() : null;
    }

    /** The branch with this id; null if there is none. */
    public @Nullable Branch branch(String branchId) {
        for (Branch branch : branches) {
            if (branch.branchId().equals(branchId)) {
                return branch;
            }
        }
        return null;
    }

    /** The position of the branch with this id; -1 if there is none. */
    public int indexOf(String branchId) {
        Branch branch = branch(branchId);
        return branch == null ? -1 : branches.indexOf(branch);
    }

    /** The waits that a signal or timeout has yet to end. */
    public List<Wait> openWaits() {
        return workflow.waits().isEmpty()
                ? List.of()
                : workflow.waits().stream().filter(wait -> !wait.hasEnded() && runsActionOf(wait)).toList();
    }

    private boolean runsActionOf(Wait wait) {
        return Owed.isOwed(this, wait.branchIndex(), Operation.ACTION);
    }

    /** Whether all its running actions are workflows that wait, so that nothing is called. */
    public boolean isSuspended() {
        return !openWaits().isEmpty() && IntStream.range(0, branches.size())
                .allMatch(index -> workflow.isSuspended(index) || !Owed.isOwed(this, index, Operation.ACTION));
    }

    /** Whether a wait for this signal has timed out, and its workflow has neither ended nor begun another wait. */
    public boolean mayAwaitAgain(String signalName) {
        return workflow.waits().stream().anyMatch(
                wait -> wait.status() == Wait.Status.TIMED_OUT && wait.name().equals(signalName) && runsActionOf(wait));
    }

    /** Whether it has or had a wait or a delay, so that its age says nothing about its health. */
    boolean hasPlannedWait() {
        return !workflow.waits().isEmpty() || terms.dueWallMillis() != 0;
    }

    /** Whether a branch is the {@linkplain SagaOrder#endsWithListener listener} that reports the success of this Saga. */
    public boolean endsWithListener(Branch branch) {
        return terms.order().endsWithListener() && branch.equals(branches.getLast());
    }

    /** Whether it is a Saga that only has to call its {@linkplain SagaOrder#endsWithListener listener}. */
    public boolean hasSucceeded() {
        return terms.order().endsWithListener() && branches.getLast().forward() == Branch.Progress.OWED;
    }

    /** Whether its branches are {@linkplain Resource resources}. */
    public boolean hasResources() {
        return terms.kindTerms() instanceof KindTerms.OfResources;
    }

    /** The branches that wait for row locks, oldest first. */
    public List<LockRequest> lockRequests() {
        return terms.kindTerms() instanceof KindTerms.Managed managed ? managed.waiting() : List.of();
    }

    /** The request of the branch with this id; null if it does not wait. */
    public @Nullable LockRequest lockRequest(String branchId) {
        return lockRequests().stream().filter(request -> request.branch().branchId().equals(branchId)).findFirst()
                .orElse(null);
    }

    /** Whether phase 2 of a resource has stopped until an operator retries it. */
    public boolean isBlocked() {
        Operation operation = state.operation();
        return operation != null && hasResources()
                && branches.stream().anyMatch(branch -> branch.progress(operation) == Branch.Progress.FAILED);
    }

    /** Whether a receiver has rejected this committed message, and it only waits for an operator to settle it. */
    public boolean isRejectedMessage() {
        return state == State.COMPENSATING && kind() == TransactionKind.MESSAGE
                && branches.stream().noneMatch(branch -> branch.backward() == Branch.Progress.OWED);
    }

    /** Whether the coordinator makes no calls until an operator resumes it. */
    public boolean isPaused() {
        return !paused.isEmpty() || isHeld();
    }

    /** Why it {@linkplain #isPaused is paused}; empty if it is not. */
    public String pausedReason() {
        return paused.isEmpty() && isHeld() ? "held after a restore" : paused;
    }

    /** Whether it is paused since a restore. Unlike an operator's pause, a hold also suspends the deadline. */
    public boolean isHeld() {
        return hold == Hold.HELD && !state.isFinished();
    }

    /** Whether a restore may have lost a part of its history. */
    public boolean isRestored() {
        return hold != Hold.NONE;
    }

    public boolean needsAttention() {
        return !attention.isEmpty() && !isPaused();
    }

    /** The forward and the backward operation that the coordinator calls in this mode. */
    public List<Operation> operations() {
        return mode() == Mode.TCC
                ? List.of(Operation.CONFIRM, Operation.CANCEL)
                : List.of(Operation.ACTION, Operation.COMPENSATE);
    }

    /** Whether an operator may cancel it. The owner of a message or of a prepared transaction may already have committed. */
    public boolean isCancellable() {
        return state.isUndecided() && !isPrepared() && kind() != TransactionKind.MESSAGE && !hasSucceeded();
    }
}
