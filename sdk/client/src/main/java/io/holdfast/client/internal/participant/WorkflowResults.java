package io.holdfast.client.internal.participant;

import io.holdfast.api.ErrorCode;
import io.holdfast.client.internal.contract.Contract;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Stores the return value of a workflow before its fence records the end, after which no delivery runs the method again. */
final class WorkflowResults {

    private WorkflowResults() {
    }

    static void report(Link link, BranchRequest action, Contract contract, @Nullable Object result) {
        RecordedSteps steps = RecordedSteps.current();
        if (steps == null || !steps.isIntact()) {
            // The method has caught the exception that ends this run.
            return;
        }
        try {
            link.reportResult(action.gid(), action.branchId(),
                    new String(contract.result(result), StandardCharsets.UTF_8));
        } catch (RefusedException e) {
            // Nobody can ask for the result of a Saga that is cancelled, or that another coordinator runs.
            if (e.code() != ErrorCode.WRONG_STATE && e.code() != ErrorCode.NOT_FOUND) {
                throw notStored(contract, e);
            }
        } catch (IllegalArgumentException e) {
            throw notStored(contract, e);
        }
    }

    private static IllegalStateException notStored(Contract contract, RuntimeException cause) {
        return new IllegalStateException("the result of " + contract + " cannot be stored: " + cause.getMessage(),
                cause);
    }
}
