package io.holdfast.ingress.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.holdfast.admin.diagnosis.Diagnosis;
import io.holdfast.admin.json.ApiJson;
import io.holdfast.admin.json.OmitEmpty;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.core.WorkflowStep;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One branch in a {@link DetailView}. */
public record BranchView(
        String branchId,
        String stateText,
        boolean held,
        int payloadBytes,
        @Nullable Integer tryResultBytes,
        @OmitEmpty List<String> after,
        CallView forward,
        CallView backward,
        @OmitEmpty boolean alreadyDone,
        @Nullable StepView step,
        @RestOnly LockViews.@Nullable ResourceView resource,
        @JsonIgnore @Nullable ResourceType resourceType,
        @RestOnly @OmitEmpty boolean refused,
        @JsonUnwrapped AttemptsView attemptsSoFar) {

    /** One of the two calls of a branch. */
    public record CallView(Operation operation, @OmitEmpty String url, Progress progress, @Nullable Instant doneAt) {

        static CallView of(Branch branch, Operation operation) {
            return new CallView(operation, branch.url(operation), branch.progress(operation), ApiJson
                    .time(operation.isForward() ? branch.forwardDoneWallMillis() : branch.backwardDoneWallMillis()));
        }
    }

    /** The step of a dtm workflow that a branch records. */
    public record StepView(String id, WorkflowStep.Phase phase, boolean succeeded) {}

    static BranchView of(Transaction transaction, int index, Diagnosis diagnosis, LockViews locks) {
        List<Branch> branches = transaction.branches();
        Branch branch = branches.get(index);
        boolean isTcc = transaction.mode() == Mode.TCC;
        WorkflowStep step = branch.step();
        Resource resource = branch.resource();
        return new BranchView(
                branch.branchId(),
                diagnosis.branchText(index),
                diagnosis.isHeld(branch),
                branch.payloadBytes(),
                branch.tryResultBytes() < 0 ? null : branch.tryResultBytes(),
                transaction.terms().order().predecessorsOf(index, branches.size()).stream()
                        .map(earlier -> branches.get(earlier).branchId()).toList(),
                CallView.of(branch, isTcc ? Operation.CONFIRM : Operation.ACTION),
                CallView.of(branch, isTcc ? Operation.CANCEL : Operation.COMPENSATE),
                branch.alreadyDone(),
                step == null ? null : new StepView(step.id(), step.phase(), step.succeeded()),
                resource == null ? null : locks.resource(resource),
                resource == null ? null : resource.type(),
                branch.isRefused(),
                AttemptsView.of(diagnosis.call(index), branch.lastError()));
    }
}
