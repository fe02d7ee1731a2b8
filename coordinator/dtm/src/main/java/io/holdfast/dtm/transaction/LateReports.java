package io.holdfast.dtm.transaction;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Branch;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.core.WorkflowStep;
import io.holdfast.runtime.call.LogFields;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs work that a client reports too late. It has taken effect in the client's database, and only an operator can reconcile it. */
public final class LateReports {

    private static final Logger LOG = LoggerFactory.getLogger(LateReports.class);

    private LateReports() {
    }

    static void refusedStep(WorkflowStep step, @Nullable Transaction workflow) {
        if (workflow != null && workflow.kind() == TransactionKind.WORKFLOW && contradicts(step, workflow)) {
            LogFields.about(workflow, LOG.atWarn()).addKeyValue("step", step.name())
                    .log("needs reconciliation: a concurrent run completed a step that the workflow's outcome does not include");
        }
    }

    /** Whether a step took effect although the workflow has recorded its failure, or has ended without it. */
    public static boolean contradicts(WorkflowStep step, Transaction workflow) {
        Branch recorded = step.recordIn(workflow);
        return step.succeeded() && step.phase() != WorkflowStep.Phase.BUSINESS
                && (recorded == null ? workflow.state().isFinished() : !step.equals(recorded.step()));
    }

    static void refusedSubmit(Reply.Refused refused) {
        Transaction message = refused.transaction();
        if ((refused.code() == ErrorCode.DECISION_CONFLICT || refused.code() == ErrorCode.WRONG_STATE)
                && message != null) {
            LogFields.about(message, LOG.atWarn())
                    .log("needs reconciliation: a sender submitted a message that was already discarded or settled");
        } else if (refused.code() == ErrorCode.BRANCH_CONFLICT && message != null && message.isPrepared()) {
            LogFields.about(message, LOG.atWarn())
                    .log("needs reconciliation: a sender submitted other steps than it prepared, and only the prepared ones can be delivered");
        }
    }
}
