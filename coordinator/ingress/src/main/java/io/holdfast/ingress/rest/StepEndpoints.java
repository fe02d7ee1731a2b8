package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.admin.diagnosis.Diagnosis;
import io.holdfast.admin.json.ApiJson;
import io.holdfast.core.Transaction;
import io.holdfast.delivery.branch.WorkflowSteps;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.ingress.api.NativeApi;
import io.holdfast.ingress.http.Entrance;
import io.holdfast.protocol.Answers;
import io.holdfast.rpc.v1.DescribeReply;
import io.holdfast.rpc.v1.DescribeRequest;
import io.holdfast.rpc.v1.DescribedStep;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Serves the steps of Java workflows, which are stored in the databases of their services. */
public final class StepEndpoints {

    private static final int DEFAULT_LIMIT = 100;
    /** The limit of the participant protocol. */
    private static final int MAX_LIMIT = 500;

    private final Entrance entrance;
    private final NativeApi api;
    private final WorkflowSteps steps;

    public StepEndpoints(Entrance entrance, NativeApi api, WorkflowSteps steps) {
        this.entrance = entrance;
        this.api = api;
        this.steps = steps;
    }

    public void bind(ServerBuilder server) {
        new RestRoutes(server, entrance).get(
                RestEndpoints.TRANSACTIONS + "/{gid}/branches/{branchId}/steps", "listSteps", this::list);
    }

    private CompletableFuture<AggregatedHttpResponse> list(RestRequest request) {
        QueryFields fields = NamedBranch.query(request, "after", "limit");
        DescribeRequest.Builder page = DescribeRequest.newBuilder().setBranchId(NamedBranch.id(request, fields))
                .setAfter(fields.number("after", 0, 0, Integer.MAX_VALUE))
                .setLimit(fields.number("limit", DEFAULT_LIMIT, 1, MAX_LIMIT))
                .setIncludeResults(request.caller().isOperator());
        return api.operations().find(request.coordinator(), request.gid()).thenCompose(view -> {
            Transaction transaction = view.transaction();
            int index = NamedBranch.indexOf(transaction, page.getBranchId());
            DescribeRequest query = page.setGid(transaction.gid())
                    .setUrl(transaction.branches().get(index).forwardUrl()).build();
            String waitsUntil = transaction.isPaused() ? null : endOfWait(new Diagnosis(view).call(index));
            return steps.describe(transaction, query).thenApplyAsync(
                    result -> RestAnswers.ok(json(query, result).put("waitsUntil", waitsUntil)), request.readers());
        });
    }

    /** Null unless the participant has asked to be called again later. */
    private static @Nullable String endOfWait(@Nullable PendingCall call) {
        return call != null && call.nextAttemptInMillis() > 0 && call.lastError().equals(PendingCall.ONGOING)
                ? Times.text(System.currentTimeMillis() + call.nextAttemptInMillis())
                : null;
    }

    private static ObjectNode json(DescribeRequest query, WorkflowSteps.Result result) {
        ObjectNode json = Answers.object().put("gid", query.getGid()).put("branchId", query.getBranchId());
        List.of("status", "detail", "service", "state", "changedAt", "next").forEach(json::putNull);
        ArrayNode listed = json.putArray("steps");
        switch (result) {
            case WorkflowSteps.Unavailable missing ->
                json.put("status", ApiJson.name(missing.reason())).put("detail", missing.detail());
            case WorkflowSteps.Available(String service, DescribeReply page) -> {
                json.put("status", "available").put("service", service).put("state", page.getState())
                        .put("changedAt", Times.text(page.getChangedAtMillis()));
                page.getStepsList().forEach(step -> listed.add(json(step, query.getIncludeResults())));
                if (page.getHasMore() && !listed.isEmpty()) {
                    json.put("next", page.getStepsList().getLast().getNumber());
                }
            }
        }
        return json;
    }

    private static ObjectNode json(DescribedStep step, boolean includesResult) {
        return Answers.object().put("number", step.getNumber()).put("name", step.getName())
                .put("state", step.getState())
                .put("changedAt", Times.text(step.getChangedAtMillis()))
                .put("result", includesResult && !step.getResult().isEmpty() ? step.getResult() : null)
                .put("resultTruncated", includesResult && step.getResultTruncated());
    }
}
