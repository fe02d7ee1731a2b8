package io.holdfast.server.api.grpc;

import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Payload;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.TryAdmission;
import io.holdfast.engine.operations.NativeOperations;
import io.holdfast.rpc.v1.TryDone;
import io.holdfast.rpc.v1.TryOngoing;
import io.holdfast.rpc.v1.TryRefused;
import io.holdfast.rpc.v1.TryReply;
import io.holdfast.rpc.v1.TryRequest;
import io.holdfast.rpc.v1.WorkerResult;
import io.holdfast.server.participant.Baggage;
import io.holdfast.server.participant.TraceContext;
import io.holdfast.server.trace.CallSpan;
import io.holdfast.server.trace.Tracing;
import io.holdfast.server.worker.CallListener;
import io.holdfast.server.worker.WireCalls;
import io.holdfast.server.worker.WorkerPool;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Passes a Try on to the service that does the branch. */
final class TryCalls {

    private final NativeOperations operations;
    private final WorkerPool workers;
    private final Tracing tracing;

    TryCalls(NativeOperations operations, WorkerPool workers, Tracing tracing) {
        this.tracing = tracing;
        this.operations = operations;
        this.workers = workers;
    }

    CompletableFuture<TryReply> call(Coordinator coordinator, TryRequest request, TraceContext metadata) {
        TryRequest known = ProtoRequests.known(request);
        return operations.admitTry(coordinator, known.getGid(), known.getBranchId(), known.getAddress(),
                known.getTimeoutMillis())
                .thenCompose(admitted -> relay(known, admitted, GrpcTrace.of(known, metadata)));
    }

    private CompletableFuture<TryReply> relay(TryRequest request, TryAdmission.Admitted admitted, TraceContext caller) {
        BranchAddress address = admitted.address();
        if (request.getIsRetry() && !address.isFenced()) {
            return CompletableFuture.completedFuture(
                    unknown("the response was lost, and a Try without a fence cannot be retried"));
        }
        CompletableFuture<TryReply> reply = new CompletableFuture<>();
        TraceContext stored = TraceContext.of(admitted.transaction().terms().attributes());
        TraceContext trace = caller.or(stored).nestedIn(Baggage.correlationId(stored.baggage(), ""));
        Call call = new Call(request.getGid(), Mode.TCC, request.getBranchId(), Operation.TRY, address.toString(),
                Payload.of(request.getPayload().toByteArray()), trace.addedTo(List.of()), request.getTimeoutMillis(),
                trace.traceparent(), "java", "");
        CallSpan span = tracing.startTry(call, admitted.transaction(), caller);
        workers.callTry(span == null ? call : span.tracedCall(), new CallListener() {
            @Override
            public void answered(WorkerResult answer) {
                reply.complete(reply(answer));
                if (span != null) {
                    span.end(WireCalls.result(answer));
                }
            }

            @Override
            public void ended(Result result) {
                reply.complete(unknown(result instanceof Result.Unknown why
                        ? why.detail()
                        : "the service that implements the branch is shutting down"));
                if (span != null) {
                    span.end(result);
                }
            }
        });
        return reply;
    }

    private static TryReply unknown(String why) {
        return TryReply.newBuilder().setUnknown(why).build();
    }

    private static TryReply reply(WorkerResult answer) {
        return switch (answer.getResultCase()) {
            case SUCCESS -> {
                TryDone.Builder done = TryDone.newBuilder().setAlreadyDone(answer.getSuccess().getAlreadyDone());
                if (answer.getSuccess().hasResult()) {
                    done.setResult(answer.getSuccess().getResult());
                }
                yield TryReply.newBuilder().setDone(done).build();
            }
            case FAILURE -> TryReply.newBuilder().setRefused(TryRefused.newBuilder()
                    .setCode(answer.getFailure().getCode()).setMessage(answer.getFailure().getDetail())).build();
            case ONGOING -> TryReply.newBuilder().setOngoing(
                    TryOngoing.newBuilder().setAskAgainMillis(answer.getOngoing().getAskAgainMillis())).build();
            case UNKNOWN -> unknown(answer.getUnknown().getDetail());
            case HANDED_BACK ->
                unknown("the service that implements the branch is shutting down and did not run the Try");
            case RESULT_NOT_SET -> unknown("the service sent a response that this server version does not support");
        };
    }
}
