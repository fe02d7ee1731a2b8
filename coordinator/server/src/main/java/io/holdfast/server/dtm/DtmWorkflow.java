package io.holdfast.server.dtm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Branch;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.server.http.Answers;
import io.holdfast.server.participant.AddressGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Workflow: a function of the client, which records each step here and finally submits how it ended. If it does not, {@link PreparedCalls}
 * lets the client run it again, and it goes on after the recorded steps. The core runs it as a TCC that calls nobody.
 */
final class DtmWorkflow {

    private static final String WORKFLOW = "workflow";
    /** The result is kept as a header of the transaction, because these change with the decision, in one command. */
    private static final String RESULT_HEADER = "holdfast-result";
    /** As for {@code custom_data}, which is the input. dtm keeps 1,024 characters in SQL. */
    private static final int MAX_RESULT_CHARS = DtmOptions.MAX_CUSTOM_DATA_CHARS;
    /** A client that goes on needs all results in one answer. */
    private static final long MAX_RESULTS_BYTES = 32 << 20;
    private static final int MAX_STATUS_CHARS = 64;
    /** The call lasts as long as the workflow runs. A shorter limit would start a second run beside it. */
    private static final int RUN_MILLIS = 30_000;

    private final AddressGuard guard;
    private final PreparedTransactions prepared;

    DtmWorkflow(AddressGuard guard, PreparedTransactions prepared) {
        this.guard = guard;
        this.prepared = prepared;
    }

    /** Begins a workflow, or returns how far it is: the answer has the transaction and the recorded steps. */
    CompletableFuture<AggregatedHttpResponse> prepare(DtmRequest request) throws DtmProblem {
        if (!request.transType().equals(WORKFLOW)) {
            throw DtmProblem.field("trans_type", request.transType(), WORKFLOW);
        }
        request.requireProtocol();
        Command.Begin begin = begin(request);
        String name = DtmWorkflowInput.of(begin.attributes().customData()).name();
        String url = begin.attributes().label(DtmPrepared.QUERY_PREPARED);
        // Over gRPC the name travels like an id, so it has to be one that gRPC can carry.
        return guard.check(begin.gid(), List.of(new BranchSpec(name, url, "", Payload.EMPTY)))
                .thenCompose(rejected -> rejected != null
                        ? CompletableFuture.completedFuture(
                                new DtmProblem(rejected.code(), rejected.getMessage() + "", null).answer())
                        : request.coordinator().submit(begin).thenCompose(reply -> switch (reply.ofTransaction()) {
                            case Reply.Done done -> progress(request, done.transaction());
                            case Reply.Refused refused -> CompletableFuture.completedFuture(
                                    refused.transaction() == null
                                            ? DtmAnswers.refused(refused)
                                            : DtmAnswers.otherType(refused.transaction(), WORKFLOW));
                        }));
    }

    private static Command.Begin begin(DtmRequest request) throws DtmProblem {
        DtmBody body = request.body();
        DtmOptions options = DtmOptions.of(Mode.TCC, request);
        CallPolicy given = options.policy();
        CallPolicy policy = new CallPolicy(isGiven(body, "request_timeout") ? given.requestTimeoutMillis() : RUN_MILLIS,
                given.retryBaseMillis(), given.retryCapMillis(), given.ongoingMillis(), 0);
        // As in dtm, timeout_to_fail only shortens the default interval. No time ends a workflow.
        long callAfter = isGiven(body, "retry_interval")
                ? given.retryBaseMillis()
                : Math.min(given.retryBaseMillis(), options.deadlineMillis());
        return new Command.Begin(DtmIds.newGid(body), Mode.TCC, 0, policy, SagaOrder.chain(0),
                DtmPrepared.attributes(Attributes.WORKFLOW, request, options.attributes(), callAfter), List.of());
    }

    private static boolean isGiven(DtmBody body, String name) throws DtmProblem {
        return body.count(name, Integer.MAX_VALUE) > 0;
    }

    private CompletableFuture<AggregatedHttpResponse> progress(DtmRequest request, Transaction stored) {
        long bytes = stored.branches().stream().mapToLong(Branch::payloadBytes).sum();
        if (!stored.terms().attributes().isWorkflow()) {
            return CompletableFuture.completedFuture(DtmAnswers.otherType(stored, WORKFLOW));
        }
        if (stored.state() == State.TRYING) {
            if (bytes > MAX_RESULTS_BYTES) {
                return CompletableFuture.completedFuture(Answers.error(ErrorCode.TOO_LARGE, "the results of its steps"
                        + " have " + bytes + " bytes", "at most " + MAX_RESULTS_BYTES + " bytes"));
            }
            prepared.alive(stored.gid(), DtmPrepared.callAfterMillis(stored.terms().attributes()));
        }
        return request.coordinator().find(stored.gid()).thenApplyAsync(view -> {
            if (view == null) {
                return DtmAnswers.unknownGid(stored.gid());
            }
            ObjectNode answer = Answers.object();
            answer.set("transaction", DtmTransactionJson.of(view));
            answer.set("progresses", DtmBranchJson.steps(view, MAX_RESULTS_BYTES));
            return DtmAnswers.ok(answer);
        }, request.executor());
    }

    CompletableFuture<AggregatedHttpResponse> register(DtmRequest request) throws DtmProblem {
        request.body().requireOnlyTexts();
        String gid = DtmIds.gid(request.body());
        DtmStep step = DtmStep.of(request.body());
        Payload result = DtmBranches.payload("data", request.body().node("data"));
        return DtmStored.ifOfType(WORKFLOW, request, gid,
                stored -> stored == null
                        ? DtmAnswers.notPrepared(gid)
                        : DtmAnswers.otherType(stored, WORKFLOW),
                () -> request.coordinator().submit(new Command.Register(gid, List.of(step.stored(result))))
                        .thenApply(reply -> registered(gid, step, reply)));
    }

    private AggregatedHttpResponse registered(String gid, DtmStep step, Reply reply) {
        return switch (reply.ofTransaction()) {
            case Reply.Done done -> {
                prepared.alive(gid, DtmPrepared.callAfterMillis(done.transaction().terms().attributes()));
                yield step.countsIn(done.transaction())
                        ? DtmAnswers.success()
                        : DtmAnswers.otherBranch(gid, step.name());
            }
            case Reply.Refused refused -> DtmAnswers.notRegistered(gid, step.name(), refused);
        };
    }

    /** Ends it. */
    CompletableFuture<AggregatedHttpResponse> submit(DtmRequest request) throws DtmProblem {
        String gid = DtmIds.gid(request.body());
        DtmBody end = request.body().part("req_extra");
        end.requireOnlyTexts();
        String status = end.text("status", MAX_STATUS_CHARS);
        Decision decision = switch (status) {
            case "succeed" -> Decision.CONFIRM;
            case "failed" -> Decision.CANCEL;
            default -> throw DtmProblem.field("req_extra.status", '"' + status + '"', "succeed, failed");
        };
        String reason = DtmTcc.shortened(end.anyText("rollback_reason"));
        String result = end.text("result", MAX_RESULT_CHARS);
        return DtmStored.find(request.coordinator(), gid).thenCompose(stored -> {
            if (stored == null) {
                return CompletableFuture.completedFuture(DtmAnswers.neverPrepared(gid));
            }
            if (!DtmStored.isOfType(WORKFLOW, stored)) {
                return CompletableFuture.completedFuture(DtmAnswers.cannotSubmit(stored, WORKFLOW));
            }
            List<Header> headers = new ArrayList<>(stored.terms().attributes().headers());
            headers.add(new Header(RESULT_HEADER, result));
            return request.coordinator()
                    .submit(new Command.Decide(gid, decision, reason, List.of(),
                            result.isEmpty() ? Command.CallChanges.NONE : new Command.CallChanges(0, 0, headers)))
                    .thenApply(reply -> ended(gid, reply));
        });
    }

    private AggregatedHttpResponse ended(String gid, Reply reply) {
        return switch (reply.ofTransaction()) {
            case Reply.Done done -> {
                prepared.forget(gid);
                yield DtmAnswers.success();
            }
            case Reply.Refused refused -> refused.transaction() == null
                    ? DtmAnswers.refused(refused)
                    : DtmAnswers.cannotSubmit(refused.transaction(), WORKFLOW);
        };
    }

    /** What a workflow has returned, in Base64; empty if it returned nothing or has not succeeded. */
    static String result(Transaction workflow) {
        return workflow.terms().attributes().headers().stream().filter(DtmWorkflow::isResult).map(Header::value)
                .findFirst().orElse("");
    }

    static boolean isResult(Header header) {
        return header.name().equals(RESULT_HEADER);
    }
}
