package io.holdfast.server.dtm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.server.http.Answers;
import io.holdfast.server.http.Endpoints;
import io.holdfast.server.participant.CleanText;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The interface of dtm in JSON-RPC 2.0, with dtm's codes. As in dtm, the id of a request is a string. */
final class DtmJsonRpc {

    static final String PATH = "/api/json-rpc";

    private static final int NOT_PARSED = -32_700;
    private static final int BAD_REQUEST = -32_600;
    private static final int NO_METHOD = -32_601;
    private static final int ERROR = -32_603;
    private static final int FAILURE = -32_901;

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
            return now(Answers.json(HttpStatus.BAD_REQUEST,
                    error("", NOT_PARSED, "Parse json error: " + e.getMessage())));
        }
        if (id.isEmpty() || !version.equals("2.0")) {
            return now(Answers.json(HttpStatus.OK, error(id, BAD_REQUEST,
                    "Bad json request: it needs \"jsonrpc\":\"2.0\" and an id that is a string, not empty")));
        }
        if (method.equals("newGid")) {
            ObjectNode gid = Answers.object().put("gid", request.coordinator().newGid());
            return now(Answers.json(HttpStatus.OK, reply(id).putNull("error").set("result", gid)));
        }
        DtmHandlers.Handler handler = handler(method);
        return handler == null
                ? now(Answers.json(HttpStatus.OK,
                        error(id, NO_METHOD, "Method not found: " + CleanText.of(method, 64))))
                : DtmHandlers
                        .run(PATH,
                                () -> handler.answer(new DtmRequest(request.coordinator(), request.headers(),
                                        params(call), DtmRequest.JSON_RPC, request.readers())))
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
            case DtmResult.Success success -> DtmHttp.ok(reply(id).putNull("error").putNull("result"));
            case DtmResult.Failure failure ->
                DtmHttp.ok(error(id, FAILURE, failure.message()).set("result", Answers.object()));
            case DtmResult.NominalFailure nominal -> response(id, nominal.rejection());
            case DtmResult.Ongoing ongoing -> DtmHttp.ok(error(id, ERROR, ongoing.message()));
            case DtmResult.Fault fault -> DtmHttp.ok(error(id, ERROR, fault.message()));
            case DtmResult.Refused refused -> refusal(id, refused);
            case DtmResult.Progress progress -> throw new IllegalStateException("JSON-RPC has no prepareWorkflow");
        };
    }

    private static AggregatedHttpResponse refusal(String id, DtmResult.Refused refused) {
        ObjectNode error = error(id, ERROR, refused.message());
        ObjectNode data = error.withObject("/error").putObject("data").put("code", refused.code()).put("message",
                refused.message());
        if (refused.allowed() != null) {
            data.put("allowed", refused.allowed());
        }
        // A temporary refusal keeps its status, because proxies and metrics read it.
        HttpStatus status = HttpStatus.valueOf(refused.status());
        boolean isTemporary = status.equals(HttpStatus.TOO_MANY_REQUESTS)
                || status.equals(HttpStatus.SERVICE_UNAVAILABLE);
        return Answers.json(isTemporary ? status : HttpStatus.OK, error);
    }

    private static ObjectNode reply(String id) {
        return Answers.object().put("jsonrpc", "2.0").put("id", id);
    }

    private static ObjectNode error(String id, int code, String message) {
        ObjectNode reply = reply(id);
        reply.putObject("error").put("code", code).put("message", message);
        return reply.putNull("result");
    }

    private static CompletableFuture<AggregatedHttpResponse> now(AggregatedHttpResponse answer) {
        return CompletableFuture.completedFuture(answer);
    }
}
