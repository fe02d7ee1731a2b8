package io.holdfast.ingress.grpc;

import io.holdfast.admission.access.Session;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Payload;
import io.holdfast.delivery.ParticipantRouter;
import io.holdfast.delivery.stream.CallListener;
import io.holdfast.delivery.stream.WireCalls;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.TryAdmission;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.NativeOperations;
import io.holdfast.rpc.v1.TryDone;
import io.holdfast.rpc.v1.TryOngoing;
import io.holdfast.rpc.v1.TryRefused;
import io.holdfast.rpc.v1.TryReply;
import io.holdfast.rpc.v1.TryRequest;
import io.holdfast.rpc.v1.WorkerResult;
import io.holdfast.runtime.call.Baggage;
import io.holdfast.runtime.call.TraceContext;
import io.holdfast.runtime.trace.CallSpan;
import io.holdfast.runtime.trace.Tracing;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Passes a Try on to the service that does the branch. */
final class TryCalls {

    private final NativeOperations operations;
    private final ParticipantRouter workers;
    private final Tracing tracing;

    TryCalls(NativeOperations operations, ParticipantRouter workers, Tracing tracing) {
        this.tracing = tracing;
        this.operations = operations;
        this.workers = workers;
    }

    CompletableFuture<TryReply> call(Session session, Coordinator coordinator, TryRequest request,
            TraceContext metadata) {
        TryRequest known = ProtoRequests.known(request);
        checkMayCall(session, known.getAddress());
        return operations.admitTry(coordinator, known.getGid(), known.getBranchId(), known.getAddress(),
                known.getTimeoutMillis())
                .thenCompose(admitted -> relay(known, admitted, GrpcTrace.of(known, metadata)));
    }

    /** The check at registration is not enough: another token may have registered the branch. */
    private static void checkMayCall(Session session, String url) {
        Set<String> calls = session.principal().calls();
        if (calls == null) {
            return;
        }
        BranchAddress address = BranchAddress.tryParse(url);
        if (address != null && !calls.contains(address.name())) {
            String allowed = "the branches in the token's calls: " + new TreeSet<>(calls);
            String message = "token " + session.principal().name() + " may not call the branch " + address.name()
                    + "; allowed: " + allowed;
            session.recordDenial(ErrorCode.FORBIDDEN, message);
            throw new ApiProblem(ErrorCode.FORBIDDEN, message, allowed, null);
        }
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
        workers.callTry(span == null ? call : span.tracedCall(), admitted.transaction().terms().attributes(),
                new CallListener() {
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
