package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.Transaction;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.NativeOperations;
import io.holdfast.protocol.Answers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;

/** Returns the payload or Try result of a branch. The bytes are wrapped in JSON, so that no browser interprets them. */
final class PayloadHandler {

    private static final byte[] NONE = {};

    private final NativeOperations operations;

    PayloadHandler(NativeOperations operations) {
        this.operations = operations;
    }

    CompletableFuture<AggregatedHttpResponse> payload(RestRequest request) {
        String branchId = NamedBranch.id(request, NamedBranch.query(request));
        return operations.find(request.coordinator(), request.gid()).thenApplyAsync(view -> {
            int index = NamedBranch.indexOf(view.transaction(), branchId);
            return response(view.transaction().branches().get(index).payloadBytes(), view.bodies().get(index));
        }, request.readers());
    }

    CompletableFuture<AggregatedHttpResponse> tryResult(RestRequest request) {
        String branchId = NamedBranch.id(request, NamedBranch.query(request));
        return operations.find(request.coordinator(), request.gid()).thenCompose(view -> {
            Transaction transaction = view.transaction();
            int index = NamedBranch.indexOf(transaction, branchId);
            int size = transaction.branches().get(index).tryResultBytes();
            if (size < 0) {
                throw new ApiProblem(ErrorCode.NOT_FOUND, "branch " + ApiProblem.shown(branchId) + " has no Try result",
                        null, null);
            }
            return transaction.state().isFinished()
                    ? CompletableFuture.completedFuture(response(size, NONE))
                    : request.coordinator().tryResult(transaction.gid(), index)
                            .thenApplyAsync(result -> result == null
                                    ? response(size, NONE)
                                    : response(result.sizeBytes(), result.bytes()), request.readers());
        });
    }

    /** @param content empty if it has been discarded */
    private static AggregatedHttpResponse response(int recordedBytes, byte[] content) {
        boolean available = content.length == recordedBytes;
        ObjectNode json = Answers.object().put("available", available).put("bytes", recordedBytes);
        if (available) {
            String text = new String(content, StandardCharsets.UTF_8);
            boolean isText = Arrays.equals(text.getBytes(StandardCharsets.UTF_8), content);
            json.put("encoding", isText ? "utf-8" : "base64").put("content",
                    isText ? text : Base64.getEncoder().encodeToString(content));
        }
        return RestAnswers.ok(json);
    }
}
