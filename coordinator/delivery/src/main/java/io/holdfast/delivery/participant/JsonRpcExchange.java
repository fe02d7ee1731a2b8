package io.holdfast.delivery.participant;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.admission.address.ParticipantUrl;
import io.holdfast.admission.address.ProtocolLimits;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.protocol.CleanText;
import io.holdfast.protocol.dtm.DtmErrors;
import io.holdfast.runtime.call.DtmWords;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One call in JSON-RPC 2.0. The parameter {@code method} of the address names the method; the payload, an object, becomes its parameters,
 * together with the ids of the branch. An answer without an error is done; dtm's error codes mean a definite failure, or still in progress.
 */
final class JsonRpcExchange {

    /** The parameter of the address that names the method. */
    static final String METHOD = "method";

    private static final int ONGOING = -32_902;

    private JsonRpcExchange() {
    }

    /** @throws IllegalArgumentException if the payload is no object */
    static HttpRequest request(Call call, ParticipantUrl url) {
        return HttpRequest.of(CallRequest.headers(HttpMethod.POST, url.path() + "?" + url.query(), call),
                HttpData.wrap(body(call, url).getBytes(StandardCharsets.UTF_8)));
    }

    private static String body(Call call, ParticipantUrl url) {
        ObjectNode params = ProtocolLimits.jsonRpcParameters(call.body());
        if (params == null) {
            throw new IllegalArgumentException("the payload is no JSON object, so it cannot be sent over JSON-RPC");
        }
        String operation = DtmWords.operation(call.wire(), call.operation());
        // Ours must come last: Go matches names without regard to case, and keeps the last value.
        params.remove(CallRequest.OWN_PARAMETERS);
        params.put("gid", call.gid()).put("trans_type", DtmWords.transType(call.mode(), call.wire()))
                .put("branch_id", call.branchId()).put("op", operation);
        ObjectNode body = ProtocolLimits.JSON_RPC.createObjectNode().put("jsonrpc", "2.0")
                .put("id", call.gid() + "/" + call.branchId() + "/" + operation)
                .put(METHOD, url.parameter(METHOD));
        return body.set("params", params).toString();
    }

    /** @param withWords whether the conventions of dtm's clients apply */
    static Result interpret(HttpAnswer answer, boolean withWords) {
        String text = AnswerText.of(answer);
        JsonNode said = text == null ? null : parsed(text);
        JsonNode error = said == null ? ProtocolLimits.JSON_RPC.nullNode() : said.path("error");
        if (error.isObject()) {
            String detail = CleanText.of("JSON-RPC error " + error.path("code").asText() + ": "
                    + error.path("message").asText(), Interpretation.MAX_DETAIL_CHARS);
            // Other participants of dtm say it with a word only.
            String words = withWords ? text + "" : "";
            if (error.path("code").asInt() == ONGOING || words.contains("ONGOING")) {
                return new Result.Ongoing(detail);
            }
            return error.path("code").asInt() == DtmErrors.JSON_RPC_FAILURE || words.contains("FAILURE")
                    ? new Result.Failure(detail)
                    : new Result.Unknown(Trouble.UNEXPECTED_ANSWER, detail);
        }
        if (answer.status() == HttpStatus.OK.code() && (said == null || !error.isNull() && !error.isMissingNode())) {
            return new Result.Unknown(Trouble.UNEXPECTED_ANSWER, CleanText.of("status 200, but no JSON-RPC response: "
                    + text, Interpretation.MAX_DETAIL_CHARS));
        }
        return Interpretation.of(answer.status(), text == null ? "" : text, answer.isAlreadyDone(), withWords);
    }

    private static @Nullable JsonNode parsed(String text) {
        try {
            JsonNode said = ProtocolLimits.JSON_RPC.readTree(text);
            return said.isObject() ? said : null;
        } catch (JsonProcessingException e) {
            return null;
        }
    }
}
