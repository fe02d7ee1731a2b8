package io.holdfast.core;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.Outcome.PayloadKind;
import io.holdfast.core.Outcome.StoredPayload;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records the steps of workflows. Every accepted step has reserved capacity for its commit or rollback (guarantee G10). */
public final class WorkflowSteps {

    private final TransactionTable ledger;
    private final SharedTexts texts = new SharedTexts();

    WorkflowSteps(TransactionTable ledger) {
        this.ledger = ledger;
    }

    Reply record(Command.RecordStep record) {
        Live live = ledger.live(record.gid());
        if (live == null) {
            return Reply.notFound(record.gid());
        }
        Transaction workflow = live.now;
        if (!workflow.isPrepared()) {
            return CallerCommands.tooLateToRegister(workflow);
        }
        Reply refusal = conflict(record, workflow);
        if (refusal != null) {
            return refusal;
        }
        if (record.step().recordIn(workflow) != null) {
            return new Reply.Done(workflow, false);
        }
        refusal = overLimit(record, workflow);
        if (refusal != null) {
            return refusal;
        }
        int index = workflow.branches().size();
        Draft draft = ledger.draft(live);
        draft.addBranches(List.of(new BranchSpec(record.step().name(), "", "", record.result())), false, texts);
        draft.replaceBranch(index, draft.branch(index).withStep(record.step()));
        if (record.result().sizeBytes() > 0) {
            ledger.changes.keep(new StoredPayload(record.gid(), index, PayloadKind.PAYLOAD, record.result()));
        }
        draft.progress();
        ledger.commit(live, draft);
        ledger.changes.rebound(live);
        return new Reply.Done(live.now, true);
    }

    /** The refusal of a step that another run has recorded with a different outcome or result; null otherwise. */
    public static @Nullable Reply conflict(Command.RecordStep record, Transaction workflow) {
        Branch first = record.step().recordIn(workflow);
        if (first == null && record.step().phase() == WorkflowStep.Phase.BUSINESS
                && new WorkflowStep(record.step().id(), WorkflowStep.Phase.ACTION, true).recordIn(workflow) != null) {
            // The client would prepare an XA transaction that no run completes.
            return Reply.refused(ErrorCode.BRANCH_CONFLICT,
                    "another run has already ended XA step " + record.step().id(), workflow);
        }
        return first == null || record.step().equals(first.step()) && first.hasPayload(record.result())
                ? null
                : Reply.refused(ErrorCode.BRANCH_CONFLICT,
                        "step " + record.step().name() + " is already recorded with a different result", workflow);
    }

    /** The owner runs an unfinished workflow again, which also postpones the callback. */
    static void resume(TransactionTable ledger, Live live) {
        if (!mayHaveSeveralRuns(live.now) && live.now.terms().kindTerms() instanceof KindTerms.Workflow workflow) {
            Draft draft = ledger.draft(live);
            draft.terms = draft.terms.with(new KindTerms.Workflow(workflow.callback(), workflow.result(), true));
            ledger.commit(live, draft);
        }
        ledger.changes.rebound(live);
    }

    /** Whether a repeated record may come from another run instead of a retry. Earlier rules did not track this. */
    public static boolean mayHaveSeveralRuns(Transaction transaction) {
        return transaction.terms().kindTerms() instanceof KindTerms.Workflow workflow
                && (workflow.resumed() || LegacyKinds.isAnnotated(transaction.terms().attributes()));
    }

    /** The refusal of a decision after another run has begun the opposite phase 2; null otherwise. */
    public static @Nullable Reply contradiction(Command.Resolve resolve, Transaction transaction) {
        WorkflowStep.Phase opposite = resolve.decision() == Decision.CONFIRM
                ? WorkflowStep.Phase.ROLLBACK
                : WorkflowStep.Phase.COMMIT;
        for (Branch branch : transaction.branches()) {
            WorkflowStep step = branch.step();
            if (step != null && step.phase() == opposite && transaction.isPrepared()) {
                return Reply.refused(ErrorCode.WRONG_STATE,
                        "the workflow cannot end with this status, because a run has recorded the "
                                + opposite.wireName() + " of step " + step.id(),
                        transaction);
            }
            if (step != null && transaction.isPrepared() && commitsFailedXaStep(step, transaction)) {
                return Reply.refused(ErrorCode.WRONG_STATE,
                        "the workflow needs manual review, because a run has committed XA step "
                                + step.id() + " after it had failed",
                        transaction);
            }
        }
        return null;
    }

    /** Whether a record commits an XA step that the workflow function saw fail, although it may have been prepared. */
    public static boolean commitsFailedXaStep(WorkflowStep step, Transaction workflow) {
        if (step.phase() != WorkflowStep.Phase.COMMIT) {
            return false;
        }
        WorkflowStep failure = new WorkflowStep(step.id(), WorkflowStep.Phase.ACTION, false);
        Branch action = failure.recordIn(workflow);
        return action != null && failure.equals(action.step())
                && new WorkflowStep(step.id(), WorkflowStep.Phase.BUSINESS, true).recordIn(workflow) != null;
    }

    private @Nullable Reply overLimit(Command.RecordStep record, Transaction workflow) {
        WorkflowStep step = record.step();
        int similar = 0;
        int phaseOne = 0;
        for (Branch branch : workflow.branches()) {
            WorkflowStep other = branch.step();
            if (other != null) {
                // Failures count separately, because a workflow rolls back only after it has recorded one.
                similar += other.phase() == step.phase() && other.succeeded() == step.succeeded() ? 1 : 0;
                phaseOne += other.phase().isPhaseTwo() ? 0 : 1;
            }
        }
        // A workflow can also commit or roll back steps that have no recorded action.
        long limit = (long) ledger.limits().maxBranches() + (step.phase().isPhaseTwo() ? phaseOne : 0);
        if (similar >= limit) {
            return Reply.refused(ErrorCode.TOO_LARGE,
                    "the workflow has reached the limit of " + limit + " " + step.phase().wireName()
                            + " records: increase limits.maxBranches",
                    workflow);
        }
        boolean isReserved = (step.phase().isPhaseTwo() || !step.succeeded())
                && record.result().sizeBytes() <= Text.MAX_CHARS;
        return isReserved || !ledger.isFullForBranches()
                ? null
                : Reply.refused(ErrorCode.OVERLOADED,
                        "unfinished transactions take " + ledger.liveBytes() + " bytes: retry later", workflow);
    }
}
