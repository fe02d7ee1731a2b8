package io.holdfast.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.api.ErrorCode;
import io.holdfast.migration.settings.RoutingKeys;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmErrors;
import io.holdfast.protocol.dtm.DtmGrpcRequests;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import io.holdfast.rpc.dtm.DtmProto;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Set;

/**
 * A client's request with the fields that determine its route. The engine receives the original bytes and validates them.
 *
 * @param gid as the engines store it; empty if the request names no transaction
 */
record Call(AggregatedHttpRequest request, Protocol protocol, Operation operation, String gid, DtmBody body)
        implements
            RoutingKeys.FirstRequest {

    static final String REST = "/api/dtmsvr/";
    static final String JSON_RPC = "/api/json-rpc";

    private static final DtmBody NO_BODY = new DtmBody("", Answers.object());
    private static final Set<String> TYPES = Set.of("saga", "tcc", "xa", "msg", "workflow");
    private static final Set<String> JSON_RPC_METHODS = Set.of("newGid", "prepare", "submit", "abort",
            "registerBranch");

    static Call parse(String path, AggregatedHttpRequest request) throws DtmProblem {
        if (path.startsWith(GrpcFrames.SERVICE)) {
            return grpc(Operation.named(path.substring(GrpcFrames.SERVICE.length())), request);
        }
        if (path.equals(JSON_RPC)) {
            return jsonRpc(request);
        }
        Operation operation = path.startsWith(REST)
                ? Operation.named(path.substring(REST.length()))
                : path.equals("/api/ping") ? Operation.PING : Operation.OTHER;
        Protocol protocol = new Protocol.Rest(operation == Operation.PREPARE_WORKFLOW);
        if (request.method() == HttpMethod.POST && (operation.isTransactional() || operation == Operation.COMMAND)) {
            return json(request, protocol, operation, tree(request));
        }
        return new Call(request, protocol, operation,
                operation == Operation.QUERY ? RoutingKeys.query(request.path()).get("gid", "") : "", NO_BODY);
    }

    /** Returns the response to a request that {@link #parse} rejected. */
    static AggregatedHttpResponse malformed(String path, DtmProblem problem) {
        String message = String.valueOf(problem.getMessage());
        if (path.equals(JSON_RPC)) {
            return DtmErrors.jsonRpcParseError(message);
        }
        Protocol protocol = path.startsWith(GrpcFrames.SERVICE)
                ? new Protocol.Grpc()
                : new Protocol.Rest(path.equals(REST + "prepareWorkflow"));
        return protocol.error(HttpStatus.BAD_REQUEST, problem.code().wireName(), message);
    }

    /** Replaces invalid UTF-8 first, because dtm accepts it. */
    private static JsonNode tree(AggregatedHttpRequest request) throws DtmProblem {
        return DtmBody.json("the body", request.contentUtf8().getBytes(StandardCharsets.UTF_8));
    }

    private static Call jsonRpc(AggregatedHttpRequest request) throws DtmProblem {
        DtmBody envelope = fields(tree(request));
        String id = envelope.anyText("id");
        String method = envelope.anyText("method");
        Protocol protocol = new Protocol.JsonRpc(id);
        if (id.isEmpty() || !envelope.anyText("jsonrpc").equals("2.0") || !JSON_RPC_METHODS.contains(method)) {
            return new Call(request, protocol, Operation.PING, "", NO_BODY);
        }
        return json(request, protocol, Operation.named(method),
                Objects.requireNonNullElse(envelope.node("params"), MissingNode.getInstance()));
    }

    private static Call json(AggregatedHttpRequest request, Protocol protocol, Operation operation, JsonNode tree)
            throws DtmProblem {
        DtmBody body = fields(tree);
        // Only registerBranch has case-sensitive keys in dtm.
        String gid = operation == Operation.REGISTER_BRANCH && tree.has("gid")
                ? tree.path("gid").asText()
                : body.anyText("gid");
        return new Call(request, protocol, operation, protocol instanceof Protocol.Rest ? DtmIds.stripped(gid) : gid,
                body);
    }

    /** In dtm, null does not override an earlier key that differs only in case. */
    private static DtmBody fields(JsonNode tree) {
        tree.properties().removeIf(field -> field.getValue().isNull());
        return new DtmBody("", tree);
    }

    private static Call grpc(Operation operation, AggregatedHttpRequest request) throws DtmProblem {
        DtmBody body = NO_BODY;
        if (operation.isTransactional()) {
            try {
                byte[] message = GrpcFrames.message(request.content().array());
                body = operation == Operation.REGISTER_BRANCH
                        ? DtmGrpcRequests.fields(DtmProto.DtmBranchRequest.parseFrom(message))
                        : DtmGrpcRequests.fields(DtmProto.DtmRequest.parseFrom(message));
            } catch (IOException e) {
                throw new DtmProblem(ErrorCode.INVALID, "invalid gRPC request: " + e.getMessage()
                        + "; allowed: one protobuf message, uncompressed or gzip", null);
            }
        }
        return new Call(request, new Protocol.Grpc(), operation, body.anyText("gid"), body);
    }

    /** Returns the headers as the client sent them. */
    @Override
    public RequestHeaders headers() {
        return request.headers();
    }

    @Override
    public boolean preparesWorkflow() {
        return operation == Operation.PREPARE_WORKFLOW;
    }

    @Override
    public JsonNode field(String name) {
        return Objects.requireNonNullElse(body.node(name), MissingNode.getInstance());
    }

    /** Returns dtm's {@code trans_type}. */
    String type() {
        return field("trans_type").asText();
    }

    boolean waitsForResult() {
        return field("wait_result").booleanValue();
    }

    /** Returns whether the request creates a transaction if its gid is unused. */
    boolean canBegin() {
        return operation == Operation.PREPARE_WORKFLOW || (operation == Operation.PREPARE && TYPES.contains(type()))
                || (operation == Operation.SUBMIT && (type().equals("saga") || type().equals("msg")));
    }
}
