package io.holdfast.admin.command;

import io.holdfast.admin.diagnosis.Diagnosis;
import io.holdfast.admin.diagnosis.Reversibility;
import io.holdfast.admin.notice.Notice.Type;
import io.holdfast.admin.notice.Notices;
import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.Transaction;
import io.holdfast.core.WorkflowStep;
import io.holdfast.core.WorkflowSteps;
import io.holdfast.engine.operations.Decisions;
import java.util.List;
import java.util.Optional;

/** The work that settling leaves to the operator. It is the same before and after the command. */
final class ManualRepair {

    private ManualRepair() {
    }

    static void describe(Transaction transaction, Notices notices) {
        if (transaction.kind() == TransactionKind.WORKFLOW) {
            describeWorkflow(transaction, notices);
            return;
        }
        if (transaction.hasResources()) {
            ResourceRepair.describe(transaction, notices);
            return;
        }
        boolean cancelled = Decisions.of(transaction) == Decision.CANCEL;
        if (!cancelled) {
            describeGoal(transaction, notices);
        }
        for (Branch branch : transaction.branches()) {
            boolean isEmptyStep = transaction.mode() == Mode.SAGA && branch.forwardUrl().isEmpty()
                    && branch.backwardUrl().isEmpty();
            if (!isEmptyStep && !Reversibility.isCommitCheck(branch)
                    && !(cancelled && Reversibility.staysInEffect(transaction, branch))) {
                notices.add(cancelled ? backward(transaction, branch) : forward(transaction, branch),
                        branch.branchId());
            }
        }
        notices.addIf(transaction.kind() == TransactionKind.XA, Type.XA_LOCKS);
    }

    /** A recorded commit or rollback shows the client's decision, which the remaining steps must follow. */
    private static void describeWorkflow(Transaction workflow, Notices notices) {
        notices.add(Type.NEVER_RESUMED);
        boolean commits = false;
        boolean rollsBack = false;
        for (Branch branch : workflow.branches()) {
            WorkflowStep step = branch.step();
            if (step != null && step.phase().isPhaseTwo()) {
                boolean isCommit = step.phase() == WorkflowStep.Phase.COMMIT;
                commits |= isCommit;
                rollsBack |= !isCommit;
                if (step.succeeded()) {
                    // The commit of a failed XA step may have found nothing to commit.
                    Type committed = WorkflowSteps.commitsFailedXaStep(step, workflow)
                            ? Type.OUTCOME_UNKNOWN
                            : Type.APPLIED;
                    notices.add(isCommit ? committed : Type.REVERSED, branch.branchId());
                }
            }
        }
        notices.addIf(commits == rollsBack, Type.ALL_OR_NOTHING);
        Type remaining = commits == rollsBack
                ? Type.OUTCOME_UNKNOWN
                : commits ? Type.CHECK_THEN_CONFIRM : Type.CHECK_THEN_REVERSE;
        Diagnosis.ofListed(workflow, List.of()).held().forEach(id -> notices.add(remaining, id));
    }

    private static void describeGoal(Transaction transaction, Notices notices) {
        Optional<Branch> check = Reversibility.commitCheck(transaction);
        boolean isMessage = transaction.kind() == TransactionKind.MESSAGE
                || Reversibility.commitCheckOfMessage(transaction).isPresent();
        notices.addIf(isMessage, Type.UNDELIVERED);
        if (Decisions.of(transaction) == null) {
            boolean ownerKnows = transaction.callback() != null
                    || check.filter(step -> step.forward() != Progress.DONE).isPresent();
            notices.addIf(ownerKnows, Type.ASK_OWNER);
            notices.addIf(!ownerKnows && !isMessage, Type.ALL_OR_NOTHING);
            notices.addIf(Reversibility.followsOtherWork(transaction), Type.COMPLETE_FOR_PARENT);
        }
    }

    private static Type forward(Transaction transaction, Branch branch) {
        if (branch.forward() == Progress.DONE) {
            return Type.APPLIED;
        }
        if (transaction.mode() == Mode.SAGA || transaction.kind() == TransactionKind.MESSAGE) {
            return branch.forward() == Progress.IDLE ? Type.NOT_STARTED : Type.OUTCOME_UNKNOWN;
        }
        return Decisions.of(transaction) == null ? Type.MAY_BE_RESERVED : Type.CHECK_THEN_CONFIRM;
    }

    private static Type backward(Transaction transaction, Branch branch) {
        if (branch.backward() == Progress.DONE && !branch.backwardUrl().isEmpty()) {
            return Type.REVERSED;
        }
        return switch (branch.forward()) {
            case FAILED -> Type.REJECTED;
            case IDLE -> transaction.mode() == Mode.SAGA ? Type.NOT_STARTED : Type.CHECK_THEN_REVERSE;
            case DONE -> branch.backward() == Progress.IDLE ? Type.MUST_REVERSE : Type.CHECK_THEN_REVERSE;
            case OWED, ABANDONED -> Type.CHECK_THEN_REVERSE;
        };
    }
}
