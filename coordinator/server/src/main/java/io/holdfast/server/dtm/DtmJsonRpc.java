package io.holdfast.server.dtm;

import com.fasterxml.jackson.databind.JsonNode;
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

    CompletableFuture<AggregatedHttpResponse> answer(Endpoints endpoints, Endpoints.Request request) {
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
                : endpoints.answer(received -> handler.answer(new DtmRequest(received.coordinator(),
                        received.headers(), params(call), DtmRequest.JSON_RPC,
                        received.readers())), request)
                        .thenApply(answer -> translated(id, answer));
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

    private static AggregatedHttpResponse translated(String id, AggregatedHttpResponse answer) {
        if (answer.status().equals(HttpStatus.OK)) {
            return Answers.json(HttpStatus.OK, reply(id).putNull("error").putNull("result"));
        }
        JsonNode said = Answers.body(answer);
        String message = said.path("message").asText();
        if (answer.status().equals(HttpStatus.CONFLICT)) {
            ObjectNode failure = error(id, FAILURE, message);
            failure.putObject("result");
            return Answers.json(HttpStatus.OK, failure);
        }
        ObjectNode error = error(id, ERROR, message);
        if (said.has("code")) {
            // The code and the allowed values of the other interfaces.
            error.withObject("/error").set("data", said);
        }
        // The status of a refusal for now stays, because proxies and metrics read it.
        boolean isForNow = answer.status().equals(HttpStatus.TOO_MANY_REQUESTS)
                || answer.status().equals(HttpStatus.SERVICE_UNAVAILABLE);
        return Answers.json(isForNow ? answer.status() : HttpStatus.OK, error);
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
