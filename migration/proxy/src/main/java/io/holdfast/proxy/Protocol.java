package io.holdfast.proxy;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.GrpcRefusal;
import io.holdfast.protocol.dtm.DtmErrors;
import io.holdfast.rpc.dtm.DtmProto;

/** The protocol of a client, which encodes the responses that the proxy produces itself. */
sealed interface Protocol {

    String ONGOING_MESSAGE = "the transaction can still commit; query it for the outcome. ONGOING";

    AggregatedHttpResponse ongoing();

    AggregatedHttpResponse success();

    AggregatedHttpResponse gid(String gid);

    AggregatedHttpResponse error(HttpStatus status, String code, String message);

    record Rest(boolean preparesWorkflow) implements Protocol {
        @Override
        public AggregatedHttpResponse ongoing() {
            return Answers.json(HttpStatus.valueOf(425),
                    Answers.object().put("dtm_result", "ONGOING").put("message", ONGOING_MESSAGE));
        }

        @Override
        public AggregatedHttpResponse success() {
            return Answers.json(HttpStatus.OK, Answers.object().put("dtm_result", "SUCCESS"));
        }

        @Override
        public AggregatedHttpResponse gid(String gid) {
            return Answers.json(HttpStatus.OK, Answers.object().put("gid", gid).put("dtm_result", "SUCCESS"));
        }

        @Override
        public AggregatedHttpResponse error(HttpStatus status, String code, String message) {
            AggregatedHttpResponse error = Answers.error(status, code, message, null);
            return preparesWorkflow ? DtmErrors.forWorkflow(error) : error;
        }
    }

    record JsonRpc(String id) implements Protocol {
        @Override
        public AggregatedHttpResponse ongoing() {
            return Answers.json(HttpStatus.OK, DtmErrors.jsonRpcError(id, DtmErrors.JSON_RPC_ERROR, ONGOING_MESSAGE));
        }

        @Override
        public AggregatedHttpResponse success() {
            return Answers.json(HttpStatus.OK, DtmErrors.jsonRpcReply(id).putNull("error").putNull("result"));
        }

        @Override
        public AggregatedHttpResponse gid(String gid) {
            return Answers.json(HttpStatus.OK,
                    DtmErrors.jsonRpcReply(id).putNull("error").set("result", Answers.object().put("gid", gid)));
        }

        @Override
        public AggregatedHttpResponse error(HttpStatus status, String code, String message) {
            return DtmErrors.jsonRpcRefusal(id, status, code, message, null);
        }
    }

    record Grpc() implements Protocol {
        @Override
        public AggregatedHttpResponse ongoing() {
            return GrpcFrames.error(GrpcFrames.FAILED_PRECONDITION, ONGOING_MESSAGE);
        }

        @Override
        public AggregatedHttpResponse success() {
            return GrpcFrames.response(new byte[0]);
        }

        @Override
        public AggregatedHttpResponse gid(String gid) {
            return GrpcFrames.response(DtmProto.DtmGidReply.newBuilder().setGid(gid).build().toByteArray());
        }

        @Override
        public AggregatedHttpResponse error(HttpStatus status, String code, String message) {
            return AggregatedHttpResponse.of(GrpcRefusal.translated(Answers.error(status, code, message, null)));
        }
    }
}
