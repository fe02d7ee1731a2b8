package io.holdfast.tests.dtm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.rpc.dtm.DtmGrpc;
import io.holdfast.rpc.dtm.DtmGrpc.DtmBlockingStub;
import io.holdfast.rpc.dtm.DtmProto.DtmBranchRequest;
import io.holdfast.rpc.dtm.DtmProto.DtmProgress;
import io.holdfast.rpc.dtm.DtmProto.DtmProgressesReply;
import io.holdfast.rpc.dtm.DtmProto.DtmRequest;
import io.holdfast.rpc.dtm.DtmProto.DtmTopicRequest;
import io.holdfast.rpc.dtm.DtmProto.DtmTransOptions;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.DtmWire.Answer;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Sends the requests of dtm's HTTP interface over any of its protocols. The answers are told in the same words: SUCCESS, FAILURE, ONGOING or
 * ERROR, and the message. Thread-safe.
 */
final class DtmCaller implements AutoCloseable {

    static final String HTTP = "http";
    static final String GRPC = "grpc";
    static final String JSON_RPC = "json-rpc";

    private static final int ANSWER_SECONDS = 40;

    private final DtmWire wire;
    private final ManagedChannel channel;

    /** @param wire goes to the server whose port for gRPC is {@code grpcPort} */
    DtmCaller(DtmWire wire, int grpcPort) {
        this.wire = wire;
        this.channel = NettyChannelBuilder.forAddress("127.0.0.1", grpcPort).usePlaintext().build();
    }

    String send(String protocol, String name, ObjectNode body) throws Exception {
        return switch (protocol) {
            case GRPC -> overGrpc(name, body);
            case JSON_RPC -> overJsonRpc(name, body);
            default -> overHttp(name, body);
        };
    }

    private Answer answer(String name, ObjectNode body) throws Exception {
        String topic = URLEncoder.encode(body.path("topic").asText(), StandardCharsets.UTF_8);
        return switch (name) {
            case "subscribe", "unsubscribe" -> wire.get(name + "?topic=" + topic + "&url="
                    + URLEncoder.encode(body.path("url").asText(), StandardCharsets.UTF_8));
            case "deleteTopic" -> wire.delete("topic/" + topic);
            default -> wire.post(name, body);
        };
    }

    private String overHttp(String name, ObjectNode body) throws Exception {
        Answer answer = answer(name, body);
        JsonNode said = answer.json();
        String word = switch (answer.status()) {
            case 200 -> "SUCCESS";
            case 409 -> "FAILURE";
            case 425 -> "ONGOING";
            default -> "ERROR";
        };
        if (name.equals("prepareWorkflow") && answer.status() == 200) {
            StringBuilder progress = new StringBuilder(word).append(' ')
                    .append(said.path("transaction").path("status").asText());
            said.path("progresses").forEach(step -> progress.append(' ').append(step.path("branch_id").asText())
                    .append(' ').append(step.path("op").asText()).append('=').append(step.path("status").asText()));
            return progress.toString();
        }
        if (!word.equals("ERROR") && !said.path("dtm_result").asText().equals(word)) {
            throw new AssertionError("status and word differ: " + answer);
        }
        return (word + " " + said.path("message").asText()).strip();
    }

    /** This protocol has no code for ONGOING; its clients read the message. */
    private String overJsonRpc(String name, ObjectNode body) throws Exception {
        ObjectNode call = DtmWire.object().put("jsonrpc", "2.0").put("id", "one").put("method", name);
        call.set("params", body.put("protocol", JSON_RPC));
        JsonNode error = wire.post("../json-rpc", call).json().path("error");
        String message = error.path("message").asText();
        if (error.isNull()) {
            return "SUCCESS";
        }
        return (error.path("code").asInt() == -32_901
                ? "FAILURE "
                : message.contains("ONGOING") ? "ONGOING " : "ERROR ") + message;
    }

    private String overGrpc(String name, ObjectNode body) {
        DtmBlockingStub dtm = DtmGrpc.newBlockingStub(channel).withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS);
        try {
            return switch (name) {
                case "prepare" -> success(dtm.prepare(request(body)));
                case "submit" -> success(dtm.submit(request(body)));
                case "abort" -> success(dtm.abort(request(body)));
                case "registerBranch" -> success(dtm.registerBranch(branch(body)));
                case "prepareWorkflow" -> progress(dtm.prepareWorkflow(request(body)));
                case "subscribe" -> success(dtm.subscribe(topic(body)));
                case "unsubscribe" -> success(dtm.unsubscribe(topic(body)));
                case "deleteTopic" -> success(dtm.deleteTopic(topic(body)));
                default -> throw new IllegalArgumentException(name);
            };
        } catch (StatusRuntimeException e) {
            Status status = e.getStatus();
            return switch (status.getCode()) {
                case ABORTED -> "FAILURE ";
                case FAILED_PRECONDITION -> "ONGOING ";
                default -> "ERROR ";
            } + status.getDescription();
        }
    }

    private static String success(Object reply) {
        return reply.toString().isEmpty() ? "SUCCESS" : "SUCCESS " + reply;
    }

    private static String progress(DtmProgressesReply reply) {
        StringBuilder progress = new StringBuilder("SUCCESS ").append(reply.getTransaction().getStatus());
        for (DtmProgress step : reply.getProgressesList()) {
            progress.append(' ').append(step.getBranchID()).append(' ').append(step.getOp()).append('=')
                    .append(step.getStatus());
        }
        return progress.toString();
    }

    private static DtmTopicRequest topic(ObjectNode body) {
        return DtmTopicRequest.newBuilder().setTopic(body.path("topic").asText()).setURL(body.path("url").asText())
                .build();
    }

    private static DtmRequest request(ObjectNode body) {
        DtmRequest.Builder request = DtmRequest.newBuilder().setGid(body.path("gid").asText())
                .setTransType(body.path("trans_type").asText()).setCustomedData(body.path("custom_data").asText())
                .setQueryPrepared(body.path("query_prepared").asText())
                .setRollbackReason(body.path("rollback_reason").asText())
                .setTransOptions(DtmTransOptions.newBuilder().setWaitResult(body.path("wait_result").asBoolean())
                        .setTimeoutToFail(body.path("timeout_to_fail").asLong())
                        .setRetryInterval(body.path("retry_interval").asLong())
                        .setRequestTimeout(body.path("request_timeout").asLong())
                        .setRetryLimit(body.path("retry_limit").asLong()));
        if (body.has("steps")) {
            request.setSteps(body.path("steps").toString());
        }
        body.path("payloads").forEach(payload -> request.addBinPayloads(ByteString.copyFromUtf8(payload.asText())));
        body.path("req_extra").fields()
                .forEachRemaining(field -> request.putReqExtra(field.getKey(), field.getValue().asText()));
        return request.build();
    }

    private static DtmBranchRequest branch(ObjectNode body) {
        DtmBranchRequest.Builder branch = DtmBranchRequest.newBuilder().setGid(body.path("gid").asText())
                .setTransType(body.path("trans_type").asText()).setBranchID(body.path("branch_id").asText())
                .setBusiPayload(ByteString.copyFromUtf8(body.path("data").asText()));
        for (String name : List.of("confirm", "cancel", "url", "op", "status", "sync")) {
            if (body.has(name)) {
                branch.putData(name, body.path(name).asText());
            }
        }
        return branch.build();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
