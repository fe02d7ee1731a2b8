package io.holdfast.admin.diagnosis;

import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.api.internal.Durations;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Transaction;
import io.holdfast.core.WorkflowStep;
import io.holdfast.core.WorkflowSteps;
import io.holdfast.engine.Coordinator.PendingCall;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The parts of a {@link Diagnosis} that depend on the transaction's kind. An empty result means that the text for its mode applies. */
final class KindDiagnosis {

    private final Transaction transaction;
    private final List<PendingCall> calls;
    private final boolean isTwoPhaseMessage;
    private final boolean isWorkflow;
    private final boolean isXa;
    /** The workflow steps that are committed or rolled back. */
    private final Set<String> completedSteps = new HashSet<>();

    KindDiagnosis(Transaction transaction, List<PendingCall> calls) {
        this.transaction = transaction;
        this.calls = calls;
        this.isTwoPhaseMessage = transaction.terms().kindTerms() instanceof KindTerms.Message;
        this.isWorkflow = transaction.terms().kindTerms() instanceof KindTerms.Workflow;
        this.isXa = transaction.kind() == TransactionKind.XA;
        for (Branch branch : transaction.branches()) {
            WorkflowStep step = branch.step();
            if (step != null && step.phase().isPhaseTwo() && step.succeeded()) {
                completedSteps.add(step.id());
            }
        }
    }

    Optional<String> stateText(int branchesDone) {
        State state = transaction.state();
        String progress = branchesDone + " of " + transaction.branches().size();
        if (transaction.isPrepared()) {
            return Optional.of("prepared: waiting for its " + owner());
        }
        if (transaction.isRejectedMessage()) {
            return Optional.of("rejected: the sender committed, but the message was not delivered");
        }
        Optional<Branch> check = state == State.CANCELLED ? Reversibility.commitCheck(transaction) : Optional.empty();
        if (check.isPresent() && !transaction.terms().attributes().marksSaga()) {
            return Optional.of("cancelled: the message was dropped; " + senderText(check.get()));
        }
        if (check.isPresent() && check.get().forward() == Progress.FAILED) {
            return Optional.of("cancelled: the Saga never started, because its database transaction rolled back");
        }
        if (isTwoPhaseMessage) {
            return switch (state) {
                case CONFIRMING -> Optional.of("decided to send; " + progress + " delivered");
                case CONFIRMED -> Optional.of("confirmed: the message was delivered");
                case CANCELLING, CANCELLED -> Optional.of("cancelled: the message was discarded");
                default -> Optional.empty();
            };
        }
        if (isWorkflow) {
            return switch (state) {
                case CONFIRMED -> Optional.of("confirmed: the client reported that the workflow succeeded");
                case CANCELLED -> Optional.of("cancelled: the client reported that the workflow failed");
                default -> Optional.empty();
            };
        }
        if (isXa) {
            return switch (state) {
                case TRYING -> Optional.of("undecided: XA prepare phase");
                case CONFIRMING -> Optional.of("decided to commit; " + progress + " committed");
                case CANCELLING -> Optional.of("decided to roll back; " + progress + " rolled back");
                default -> Optional.empty();
            };
        }
        return Optional.empty();
    }

    private static String senderText(Branch commitCheck) {
        return switch (commitCheck.forward()) {
            case DONE -> "the sender committed";
            case FAILED -> "the sender rolled back";
            case IDLE, OWED, ABANDONED -> "the sender may have committed";
        };
    }

    private String owner() {
        return isTwoPhaseMessage ? "sender" : isWorkflow ? "client" : "caller";
    }

    /** What the owner of a prepared transaction has yet to do, without a full stop. */
    String awaitedDecision() {
        if (transaction.terms().kindTerms() instanceof KindTerms.StateMachine) {
            return "The application has not reported the end of its state machine";
        }
        if (isTwoPhaseMessage) {
            return "The sender has neither submitted nor aborted the message";
        }
        return isWorkflow
                ? "The client has not finished the workflow"
                : "The caller has not reported whether its database transaction committed";
    }

    WaitReason preparedReason() {
        if (hasRecorded(WorkflowStep.Phase.COMMIT) && hasRecorded(WorkflowStep.Phase.ROLLBACK)) {
            return WaitReason.CONFLICTING_RUNS;
        }
        if (transaction.branches().stream().map(Branch::step)
                .anyMatch(step -> step != null && WorkflowSteps.commitsFailedXaStep(step, transaction))) {
            return WaitReason.FAILED_XA_COMMITTED;
        }
        return WaitReason.PREPARED;
    }

    private boolean hasRecorded(WorkflowStep.Phase phase) {
        return transaction.branches().stream().map(Branch::step)
                .anyMatch(step -> step != null && step.phase() == phase);
    }

    /** What happens to a prepared transaction without intervention. */
    String preparedOutlook(@Nullable PendingCall callback) {
        boolean hasAddress = OwedCall.callback(transaction).isPresent();
        if (isWorkflow && !hasAddress) {
            return "The workflow waits until its client runs it again; there is no deadline.";
        }
        if (isWorkflow && transaction.isPaused()) {
            return "The client is not called back, but can still call participants and finish the workflow; there is no deadline.";
        }
        if (transaction.isPaused()) {
            return "No calls are made until an operator resumes the transaction, but its " + owner()
                    + " can still decide it; there is no deadline.";
        }
        String when = Diagnosis.whenCalledBack(callback);
        if (!hasAddress) {
            return "Unless the sender aborts it first, the coordinator submits the message " + when + ".";
        }
        return "The coordinator calls the " + owner() + " back " + when + ", and retries until it "
                + (isWorkflow ? "finishes the workflow" : "reports whether it has committed")
                + "; there is no deadline.";
    }

    /** The remaining delay of a submitted message. */
    Optional<String> delay() {
        if (transaction.terms().dueWallMillis() == 0 || calls.isEmpty()
                || calls.stream().anyMatch(call -> call.attempts() > 0 || call.nextAttemptInMillis() == 0)) {
            return Optional.empty();
        }
        return Optional.of("The message is delayed; delivery starts in "
                + Durations.describe(calls.getFirst().nextAttemptInMillis()) + ".");
    }

    /** Whether the kind rules out that a branch has anything to confirm or release. */
    boolean holdsNothing(Branch branch) {
        WorkflowStep step = branch.step();
        if (step != null) {
            return step.phase().isPhaseTwo() || completedSteps.contains(step.id());
        }
        // The first step of a Java message only checks the sender's commit.
        return isTwoPhaseMessage || Reversibility.isCommitCheck(branch) || listensForCancellation(branch);
    }

    Optional<String> branchText(Branch branch) {
        WorkflowStep step = branch.step();
        if (step != null) {
            return Optional.of(step.phase().wireName() + (step.succeeded() ? " succeeded" : " failed"));
        }
        if (Reversibility.isCommitCheck(branch) && branch.forward() != Progress.OWED) {
            return Optional.of(senderText(branch));
        }
        if (listensForCancellation(branch) && branch.backward() == Progress.IDLE) {
            return Optional.of("runs only after a compensation");
        }
        if (!isTwoPhaseMessage && !isXa) {
            return transaction.isPrepared() ? Optional.of("waiting for the decision") : Optional.empty();
        }
        if (branch.backward() == Progress.DONE) {
            return Optional.of(isXa ? "rolled back" : "discarded");
        }
        if (branch.forward() == Progress.DONE) {
            return Optional.of(isXa ? "committed" : "delivered");
        }
        return transaction.state() == State.TRYING
                ? Optional.of(isXa ? "registered; may hold database locks" : "not sent yet")
                : Optional.empty();
    }

    private boolean listensForCancellation(Branch branch) {
        return transaction.terms().order().endsWithListener() && branch.forwardUrl().isEmpty();
    }

    /** The name of an operation, at the start of a sentence. */
    String name(Operation operation) {
        return switch (operation) {
            case TRY -> "Try";
            case CONFIRM -> isTwoPhaseMessage ? "The action" : isXa ? "XA commit" : "Confirm";
            case CANCEL -> isXa ? "XA rollback" : "Cancel";
            case ACTION -> "The action";
            case COMPENSATE -> "The compensation";
        };
    }
}
