package io.holdfast.proxy;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.router.engine.EngineException;
import io.holdfast.rpc.dtm.DtmProto.DtmProgressesReply;
import java.io.IOException;

/** Over gRPC, dtm omits the result of a finished workflow, so a client that repeats it would receive an empty one as a success. */
final class WorkflowResults {
    private WorkflowResults() {
    }

    /** Returns the response with the stored result, if it lacks one. */
    static AggregatedHttpResponse restore(Call call, Upstream upstream, Reply reply) throws Unroutable {
        if (call.operation() != Operation.PREPARE_WORKFLOW || !(call.protocol() instanceof Protocol.Grpc)
                || upstream.isHoldfast() || reply.kind() != Reply.Kind.SUCCESS) {
            return reply.response();
        }
        try {
            DtmProgressesReply.Builder progress = DtmProgressesReply.newBuilder()
                    .mergeFrom(GrpcFrames.message(reply.response().content().array()));
            if (!progress.getTransaction().getStatus().equals("succeed")
                    || !progress.getTransaction().getResult().isEmpty()) {
                return reply.response();
            }
            progress.getTransactionBuilder()
                    .setResult(upstream.client().query(call.gid()).transaction().result());
            return GrpcFrames.response(progress.build().toByteArray());
        } catch (IOException | EngineException e) {
            throw new Unroutable("cannot read the workflow's result from " + upstream.name() + "; retry later");
        }
    }
}
