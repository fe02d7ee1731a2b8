package io.holdfast.dtm.transaction;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes;
import io.holdfast.core.Branch;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Text;
import io.holdfast.core.Transaction;
import io.holdfast.core.WorkflowStep;
import io.holdfast.core.WorkflowSteps;
import io.holdfast.dtm.format.DtmAnswers;
import io.holdfast.dtm.format.DtmBranches;
import io.holdfast.dtm.format.DtmOptions;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.dtm.format.DtmResult;
import io.holdfast.dtm.format.DtmStep;
import io.holdfast.dtm.format.DtmWorkflowInput;
import io.holdfast.dtm.format.TransType;
import io.holdfast.dtm.store.DtmBegins;
import io.holdfast.engine.ErrorTexts;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Workflows: the client runs a function, records each step, and submits the outcome. If it stops, the engine calls it back to continue after
 * the recorded steps.
 */
public final class DtmWorkflow {

    /** As for {@code custom_data}, which is the input. dtm keeps 1,024 characters in SQL. */
    private static final int MAX_RESULT_CHARS = DtmOptions.MAX_CUSTOM_DATA_CHARS;
    /** A client that goes on needs all results in one answer. */
    private static final long MAX_RESULTS_BYTES = 32 << 20;

    /** The call lasts as long as the workflow runs. A shorter limit would start a second run beside it. */
    private static final int RUN_MILLIS = 30_000;
    private static final Payload INTERRUPTED = Payload
            .of("the workflow was resumed before this XA step was prepared".getBytes(StandardCharsets.UTF_8));

    private final DtmBegins begins;
    private final XaStepDelay xaDelay;

    DtmWorkflow(DtmBegins begins, XaStepDelay xaDelay) {
        this.xaDelay = xaDelay;
        this.begins = begins;

    }

    /** Begins a workflow, or returns how far it is: the answer has the transaction and the recorded steps. */
    CompletableFuture<DtmResult> prepare(DtmRequest request) throws DtmProblem {
        if (request.type() != TransType.WORKFLOW) {
            throw DtmProblem.field("trans_type", request.transType(), "workflow");
        }
        request.requireProtocol();
        DtmIds.requireWhole(request.body());
        Command.Begin begin = begin(request);
        DtmWorkflowInput input = DtmWorkflowInput.of(begin.attributes().customData());
        return begins.begin(request, begin).thenCompose(reply -> switch (reply.ofTransaction()) {
            case Reply.Done done when done.changed() || input.continues(done.transaction()) ->
                progress(request, done.transaction())
                        .thenCompose(first -> xaDelay.afterResume(first, () -> progress(request, done.transaction())));
            case Reply.Done done -> completedFuture(DtmAnswers.taken(done.transaction()));
            case Reply.Refused refused ->
                completedFuture(
                        DtmAnswers.refused(refused, stored -> DtmAnswers.otherType(stored, TransType.WORKFLOW)));
        });
    }

    public static Command.Begin begin(DtmRequest request) throws DtmProblem {
        DtmBody body = request.body();
        DtmOptions options = DtmOptions.of(Mode.TCC, request);
        CallPolicy given = options.policy();
        CallPolicy policy = new CallPolicy(isGiven(body, "request_timeout") ? given.requestTimeoutMillis() : RUN_MILLIS,
                given.retryBaseMillis(), given.retryCapMillis(), given.ongoingMillis(), 0);
        // As in dtm, timeout_to_fail only shortens the default interval. No time ends a workflow.
        long callAfter = isGiven(body, "retry_interval")
                ? given.retryBaseMillis()
                : Math.min(given.retryBaseMillis(), options.deadlineMillis());
        return new Command.Begin(DtmIds.newGid(body), Mode.TCC, 0, policy, SagaOrder.SEQUENTIAL,
                options.attributes().over(Attributes.WORKFLOW), List.of())
                .as(new KindTerms.Workflow(new Callback(request.queryPrepared(), callAfter), ""));
    }

    private static boolean isGiven(DtmBody body, String name) throws DtmProblem {
        return body.count(name, Integer.MAX_VALUE) > 0;
    }

    private static CompletableFuture<DtmResult> progress(DtmRequest request, Transaction stored) {
        long bytes = stored.branches().stream().mapToLong(Branch::payloadBytes).sum();
        if (stored.isPrepared() && bytes > MAX_RESULTS_BYTES) {
            return completedFuture(new DtmResult.Refused(ErrorCode.TOO_LARGE,
                    "the results of its steps have " + bytes + " bytes", "at most " + MAX_RESULTS_BYTES + " bytes"));
        }
        return request.coordinator().find(stored.gid()).thenComposeAsync(view -> {
            if (view == null) {
                return completedFuture(DtmAnswers.unknownGid(stored.gid()));
            }
            if (view.transaction().isPrepared() && !request.protocol().equals(DtmRequest.GRPC)) {
                for (DtmStep step : DtmStep.of(view)) {
                    if (step.hasCorruptedResult()) {
                        return completedFuture(DtmAnswers.error("the workflow cannot be resumed: step "
                                + step.branchId()
                                + " returned U+FFFD, which the client substitutes for invalid UTF-8."
                                + " Use gRPC or Base64 for such results, and settle this workflow manually"));
                    }
                }
            }
            WorkflowStep interrupted = interruptedXaStep(view.transaction());
            if (interrupted != null) {
                return failStep(request, stored, interrupted);
            }
            return completedFuture(view.unreadable().isEmpty()
                    ? new DtmResult.Progress(view)
                    : new DtmResult.Refused(ErrorCode.UNKNOWN_OUTCOME, view.unreadable(), null));
        }, request.executor());
    }

    /** The failed action of an XA step that has recorded its business logic, but not its prepare; null if there is no such step. */
    private static @Nullable WorkflowStep interruptedXaStep(Transaction workflow) {
        for (Branch branch : workflow.branches()) {
            WorkflowStep step = branch.step();
            if (workflow.isPrepared() && step != null && step.phase() == WorkflowStep.Phase.BUSINESS) {
                WorkflowStep action = new WorkflowStep(step.id(), WorkflowStep.Phase.ACTION, false);
                if (action.recordIn(workflow) == null) {
                    return action;
                }
            }
        }
        return null;
    }

    /** A run that sees such a step rolls back. Recording the failure first keeps the earlier run from committing at the same time. */
    private static CompletableFuture<DtmResult> failStep(DtmRequest request, Transaction workflow,
            WorkflowStep action) {
        return request.coordinator().submit(new Command.RecordStep(workflow.gid(), action, INTERRUPTED))
                .thenCompose(reply -> reply instanceof Reply.Refused refused
                        && refused.code() != ErrorCode.BRANCH_CONFLICT && refused.code() != ErrorCode.WRONG_STATE
                                ? completedFuture(DtmAnswers.refused(refused))
                                : progress(request, workflow));
    }

    CompletableFuture<DtmResult> register(DtmRequest request) throws DtmProblem {
        request.body().requireOnlyTexts();
        String gid = DtmIds.gid(request.body());
        WorkflowStep step = DtmStep.parse(request.body());
        Payload result = DtmBranches.payload("data", request.body().node("data"));
        return request.coordinator().submit(new Command.RecordStep(gid, step, result))
                .thenCompose(reply -> xaDelay.afterRecord(step, reply))
                .thenApply(reply -> switch (reply.ofTransaction()) {
                    // dtm's clients rely on this error to stop the slower of two concurrent runs.
                    case Reply.Done done -> !done.changed() && WorkflowSteps.mayHaveSeveralRuns(done.transaction())
                            ? DtmAnswers.error("step " + step.name() + " is already recorded, so this run must stop")
                            : DtmAnswers.success();
                    case Reply.Refused refused -> {
                        LateReports.refusedStep(step, refused.transaction());
                        yield mustNotRollBack(request, refused)
                                ? DtmAnswers.error("workflow " + gid + " has already ended, so this run must stop")
                                : DtmAnswers.notRegistered(gid, TransType.WORKFLOW, step.name(), refused);
                    }
                });
    }

    /** Over gRPC, the Go client takes a rejected record for a failed step. It would roll back a workflow that an operator has settled. */
    private static boolean mustNotRollBack(DtmRequest request, Reply.Refused refused) {
        Transaction stored = refused.transaction();
        return request.protocol().equals(DtmRequest.GRPC) && stored != null
                && stored.state() == State.SETTLED_BY_HAND;
    }

    /** Ends the workflow. */
    CompletableFuture<DtmResult> submit(DtmRequest request) throws DtmProblem {
        String gid = DtmIds.gid(request.body());
        DtmBody end = request.body().part("req_extra");
        end.requireOnlyTexts();
        Command.Resolve resolve = new Command.Resolve(gid, TransactionKind.WORKFLOW,
                DtmStep.succeeded(end, "req_extra.status") ? Decision.CONFIRM : Decision.CANCEL,
                Text.clip(ErrorTexts.redact(end.anyText("rollback_reason"))), Command.CallChanges.NONE, 0,
                end.text("result", MAX_RESULT_CHARS));
        if (resolve.decision() == Decision.CANCEL) {
            return resolve(request, resolve);
        }
        return request.coordinator().find(gid).thenComposeAsync(view -> {
            List<DtmStep> steps = view != null && view.transaction().isPrepared() ? DtmStep.of(view) : List.of();
            return steps.stream().filter(DtmStep::isFalseSuccess).findFirst()
                    .map(step -> completedFuture(DtmAnswers.error("the workflow cannot succeed: step "
                            + step.branchId() + " responded with status 200, but its dtm_result is not a success."
                            + " Make the participant respond with 409 or 425, and settle this workflow manually")))
                    .orElseGet(() -> resolve(request, resolve));
        }, request.executor());
    }

    private static CompletableFuture<DtmResult> resolve(DtmRequest request, Command.Resolve resolve) {
        return request.coordinator().submit(resolve).thenApply(reply -> switch (reply.ofTransaction()) {
            case Reply.Done done -> DtmAnswers.success();
            case Reply.Refused refused -> refused.code() == ErrorCode.WRONG_STATE && refused.transaction() != null
                    && refused.transaction().isPrepared()
                            ? DtmAnswers.error(refused.message())
                            : DtmAnswers.notSubmitted(resolve.gid(), TransType.WORKFLOW, refused);
        });
    }
}
