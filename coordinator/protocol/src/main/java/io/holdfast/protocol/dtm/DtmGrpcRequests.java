package io.holdfast.protocol.dtm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.protocol.Answers;
import io.holdfast.rpc.dtm.DtmProto;
import io.holdfast.rpc.dtm.DtmProto.DtmTransOptions;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Translates the messages of dtm's gRPC service into the JSON that the handlers read. Payloads stay bytes. */
public final class DtmGrpcRequests {

    private DtmGrpcRequests() {
    }

    public static DtmBody of(DtmProto.DtmRequest request) throws DtmProblem {
        return whole(fields(request));
    }

    /** Translates a request without validating its gid. */
    public static DtmBody fields(DtmProto.DtmRequest request) throws DtmProblem {
        DtmTransOptions options = request.getTransOptions();
        ObjectNode body = Answers.object().put("gid", request.getGid()).put("trans_type", request.getTransType())
                .put("custom_data", request.getCustomedData())
                .put("query_prepared", address(request.getQueryPrepared()))
                .put("rollback_reason", request.getRollbackReason()).put("wait_result", options.getWaitResult())
                .put("timeout_to_fail", options.getTimeoutToFail()).put("retry_interval", options.getRetryInterval())
                .put("request_timeout", options.getRequestTimeout()).put("retry_limit", options.getRetryLimit());
        ObjectNode headers = body.putObject("branch_headers");
        options.getBranchHeadersMap().forEach(headers::put);
        ObjectNode extra = body.putObject("req_extra");
        request.getReqExtraMap().forEach(extra::put);
        if (!request.getSteps().isEmpty()) {
            body.set("steps", steps(request.getSteps()));
        }
        ArrayNode payloads = body.putArray("payloads");
        for (ByteString payload : request.getBinPayloadsList()) {
            payloads.add(payload.toByteArray());
        }
        return new DtmBody("", body);
    }

    public static DtmBody of(DtmProto.DtmBranchRequest request) throws DtmProblem {
        return whole(fields(request));
    }

    /** Translates a request without validating its gid. */
    public static DtmBody fields(DtmProto.DtmBranchRequest request) {
        ObjectNode body = Answers.object().put("gid", request.getGid()).put("trans_type", request.getTransType())
                .put("branch_id", request.getBranchID()).put("data", request.getBusiPayload().toByteArray());
        for (String name : List.of("confirm", "cancel", "url")) {
            body.put(name, address(request.getDataOrDefault(name, "")));
        }
        for (String name : List.of("op", "status")) {
            body.put(name, request.getDataOrDefault(name, ""));
        }
        return new DtmBody("", body);
    }

    public static DtmBody of(DtmProto.DtmTopicRequest request) {
        return topic(request.getTopic(), request.getURL(), request.getRemark());
    }

    /** The fields of a request for a topic, as all protocols have them. */
    public static DtmBody topic(String topic, String url, String remark) {
        return new DtmBody("", Answers.object().put("topic", topic).put("url", url).put("remark", remark));
    }

    private static DtmBody whole(DtmBody body) throws DtmProblem {
        DtmIds.requireWhole(body);
        return body;
    }

    private static JsonNode steps(String text) throws DtmProblem {
        JsonNode steps = DtmBody.json("field steps", text.getBytes(StandardCharsets.UTF_8));
        for (JsonNode step : steps) {
            for (String name : List.of("action", "compensate")) {
                if (step instanceof ObjectNode object && step.path(name).isTextual()) {
                    object.put(name, address(step.path(name).textValue()));
                }
            }
        }
        return steps;
    }

    /** These clients name a method of gRPC without a scheme: {@code host:port/package.Service/Method}. */
    public static String address(String text) {
        return text.isEmpty() || text.contains("://") || BranchAddress.hasScheme(text) ? text : "grpc://" + text;
    }
}
