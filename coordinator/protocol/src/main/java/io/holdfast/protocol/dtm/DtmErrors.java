package io.holdfast.protocol.dtm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.protocol.Answers;
import org.jspecify.annotations.Nullable;

/** Encodes errors in the forms that dtm's JSON-RPC and workflow clients expect. */
public final class DtmErrors {

    /** JSON-RPC's internal error, which dtm uses for everything except a rejection. */
    public static final int JSON_RPC_ERROR = -32_603;
    /** dtm's code for a rejection. */
    public static final int JSON_RPC_FAILURE = -32_901;
    private static final int JSON_RPC_PARSE_ERROR = -32_700;

    private DtmErrors() {
    }

    /** Returns the envelope of a JSON-RPC response. */
    public static ObjectNode jsonRpcReply(String id) {
        return Answers.object().put("jsonrpc", "2.0").put("id", id);
    }

    /** Returns the body of a JSON-RPC error. */
    public static ObjectNode jsonRpcError(String id, int code, String message) {
        ObjectNode reply = jsonRpcReply(id);
        reply.putObject("error").put("code", code).put("message", message);
        return reply.putNull("result");
    }

    /** Returns the response to a JSON-RPC request that cannot be parsed. */
    public static AggregatedHttpResponse jsonRpcParseError(String message) {
        return Answers.json(HttpStatus.BAD_REQUEST,
                jsonRpcError("", JSON_RPC_PARSE_ERROR, "Parse json error: " + message));
    }

    /** Returns a JSON-RPC error that carries one of Holdfast's error codes. */
    public static AggregatedHttpResponse jsonRpcRefusal(String id, HttpStatus status, String code, String message,
            @Nullable String allowed) {
        ObjectNode error = jsonRpcError(id, JSON_RPC_ERROR, message);
        ObjectNode data = error.withObject("/error").putObject("data").put("code", code).put("message", message);
        if (allowed != null) {
            data.put("allowed", allowed);
        }
        // A temporary refusal keeps its status, because proxies and metrics read it.
        boolean isTemporary = status.equals(HttpStatus.TOO_MANY_REQUESTS)
                || status.equals(HttpStatus.SERVICE_UNAVAILABLE);
        return Answers.json(isTemporary ? status : HttpStatus.OK, error);
    }

    /**
     * Copies the message of a JSON error into the field {@code transaction}. The Go client ignores the status of {@code prepareWorkflow},
     * and panics unless the body fails to decode.
     */
    public static AggregatedHttpResponse forWorkflow(AggregatedHttpResponse response) {
        if (response.status().equals(HttpStatus.OK)) {
            return response;
        }
        ObjectNode body = Answers.body(response) instanceof ObjectNode object ? object : Answers.object();
        body.put("transaction", body.path("message").asText(response.status().toString()));
        HttpData content = Answers.json(response.status(), body).content();
        return AggregatedHttpResponse.of(response.headers().toBuilder().contentLength(content.length()).build(),
                content);
    }
}
