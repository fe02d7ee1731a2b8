package io.holdfast.dtm.wire;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.dtm.format.DtmHttp;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.dtm.format.DtmResult;
import io.holdfast.dtm.transaction.DtmHandlers;
import io.holdfast.ingress.http.Endpoints;
import io.holdfast.ingress.http.FlowRefusals;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.CleanText;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmErrors;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The interface of dtm in JSON-RPC 2.0, with dtm's codes. As in dtm, the id of a request is a string. */
final class DtmJsonRpc {

    static final String PATH = "/api/json-rpc";

    private static final int BAD_REQUEST = -32_600;
    private static final int NO_METHOD = -32_601;
    private static final int ERROR = DtmErrors.JSON_RPC_ERROR;
    private static final int FAILURE = DtmErrors.JSON_RPC_FAILURE;

    private static final int MAX_NAME_CHARS = 1_024;

    private final DtmHandlers handlers;

    DtmJsonRpc(DtmHandlers handlers) {
        this.handlers = handlers;
    }

    CompletableFuture<AggregatedHttpResponse> answer(Endpoints.Request request) {
        DtmBody call;
        String id;
        String version;
        String method;
        try {
            call = DtmBody.parse(request.body());
            id = call.text("id", MAX_NAME_CHARS);
            version = call.text("jsonrpc", MAX_NAME_CHARS);
            method = call.text("method", MAX_NAME_CHARS);
        } catch (DtmProblem e) {
            return completedFuture(DtmErrors.jsonRpcParseError(String.valueOf(e.getMessage())));
        }
        if (id.isEmpty() || !version.equals("2.0")) {
            return completedFuture(DtmHttp.ok(DtmErrors.jsonRpcError(id, BAD_REQUEST,
                    "Bad json request: it needs \"jsonrpc\":\"2.0\" and an id that is a string, not empty")));
        }
        if (method.equals("newGid")) {
            ObjectNode gid = Answers.object().put("gid", request.coordinator().newGid());
            return completedFuture(DtmHttp.ok(DtmErrors.jsonRpcReply(id).putNull("error").set("result", gid)));
        }
        DtmHandlers.Handler handler = handler(method);
        return handler == null
                ? completedFuture(DtmHttp.ok(
                        DtmErrors.jsonRpcError(id, NO_METHOD, "Method not found: " + CleanText.of(method, 64))))
                : DtmHandlers
                        .run(PATH,
                                () -> handler.answer(DtmRequest.of(request, params(call), DtmRequest.JSON_RPC)))
                        .thenApply(result -> response(id, result));
    }

    private DtmHandlers.@Nullable Handler handler(String method) {
        return switch (method) {
            case "prepare" -> handlers::prepare;
            case "submit" -> handlers::submit;
            case "abort" -> handlers::abort;
            case "registerBranch" -> handlers::registerBranch;
            default -> null;
        };
    }

    private static DtmBody params(DtmBody call) throws DtmProblem {
        DtmBody params = call.object("params");
        DtmIds.requireWhole(params);
        return params;
    }

    private static AggregatedHttpResponse response(String id, DtmResult result) {
        return switch (result) {
            case DtmResult.Success success -> DtmHttp.ok(DtmErrors.jsonRpcReply(id).putNull("error").putNull("result"));
            case DtmResult.Failure failure ->
                DtmHttp.ok(DtmErrors.jsonRpcError(id, FAILURE, failure.message()).set("result", Answers.object()));
            case DtmResult.NominalFailure nominal -> response(id, nominal.rejection());
            case DtmResult.Ongoing ongoing -> DtmHttp.ok(DtmErrors.jsonRpcError(id, ERROR, ongoing.message()));
            case DtmResult.Fault fault -> DtmHttp.ok(DtmErrors.jsonRpcError(id, ERROR, fault.message()));
            case DtmResult.Refused refused ->
                FlowRefusals.jsonRpc(DtmErrors.jsonRpcRefusal(id, HttpStatus.valueOf(refused.status()),
                        refused.code(), refused.message(), refused.allowed()), refused.flowRefusal());
            case DtmResult.Progress progress -> throw new IllegalStateException("JSON-RPC has no prepareWorkflow");
        };
    }
}
