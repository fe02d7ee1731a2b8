package io.holdfast.ingress.grpc;

import io.holdfast.admission.access.Session;
import io.holdfast.api.ErrorCode;
import io.holdfast.auth.AccessPolicy;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.rpc.v1.Ping;
import io.holdfast.rpc.v1.StreamReply;
import io.holdfast.rpc.v1.StreamRequest;
import io.holdfast.runtime.Lifecycle;
import io.holdfast.runtime.call.TraceContext;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Runs the requests of a stream: the same operations as single calls, under the current settings. Owned by an event loop. */
final class StreamRequests implements ConnectStream.Handler {

    private final ProtoOperations operations;
    private final TryCalls tries;
    private final Lifecycle lifecycle;
    private final Executor executor;
    private final TraceContext metadata;
    private Session session;
    private Coordinator coordinator;

    /** @param metadata of the stream. Only its trace applies, to begins without their own: baggage belongs to one transaction */
    StreamRequests(ProtoOperations operations, TryCalls tries, Lifecycle lifecycle, Session session,
            Coordinator coordinator,
            Executor executor,
            TraceContext metadata) {
        this.metadata = metadata.traceparent().isEmpty() && metadata.requestId().isEmpty()
                ? TraceContext.NONE
                : new TraceContext(metadata.traceparentOrNew(), "", "", "");
        this.operations = operations;
        this.tries = tries;
        this.lifecycle = lifecycle;
        this.session = session;
        this.coordinator = coordinator;
        this.executor = executor;
    }

    @Override
    public void handle(StreamRequest request, Consumer<StreamReply.Builder> answer) {
        CompletableFuture<StreamReply.Builder> reply;
        try {
            reply = lifecycle.phase() == Lifecycle.Phase.DRAINING
                    ? CompletableFuture.failedFuture(new ApiProblem(ErrorCode.DRAINING,
                            "the server is stopping and did not process the request; retry later or on another node",
                            null, null))
                    : reply(request);
        } catch (RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<Void> unused = reply.handle((done, failure) -> {
            answer.accept(failure == null ? done : StreamReply.newBuilder().setError(GrpcErrors.message(failure)));
            return null;
        });
    }

    private void reauthorize() {
        Session current = session.reopen();
        AccessPolicy.Denial denial = current.denial();
        if (denial != null) {
            current.recordDenial(denial.code(), denial.message());
            throw new ApiProblem(denial.code(), denial.message(), denial.allowed(), null);
        }
        coordinator = Objects.requireNonNull(current.coordinator());
        session = current;
    }

    private CompletableFuture<StreamReply.Builder> reply(StreamRequest request) {
        if (session.isOutdated()) {
            reauthorize();
        }
        return switch (ProtoRequests.known(request).getRequestCase()) {
            case BEGIN -> operations.begin(coordinator, request.getBegin(), metadata)
                    .thenApply(status -> StreamReply.newBuilder().setStatus(status));
            case REGISTER -> operations.register(coordinator, request.getRegister())
                    .thenApply(status -> StreamReply.newBuilder().setStatus(status));
            case TRY_BRANCH -> tries.call(session, coordinator, request.getTryBranch(), TraceContext.NONE)
                    .thenApply(tried -> StreamReply.newBuilder().setTried(tried));
            case BIND -> operations.bind(coordinator, request.getBind())
                    .thenApply(bound -> StreamReply.newBuilder().setBound(bound));
            case DECIDE -> operations.decide(coordinator, request.getDecide(), TraceContext.NONE)
                    .thenApply(status -> StreamReply.newBuilder().setStatus(status));
            case PREPARE -> operations.prepare(coordinator, request.getPrepare(), TraceContext.NONE)
                    .thenApply(status -> StreamReply.newBuilder().setStatus(status));
            case RESOLVE -> operations.resolve(coordinator, request.getResolve(), TraceContext.NONE)
                    .thenApply(status -> StreamReply.newBuilder().setStatus(status));
            case SIGNAL -> operations.signal(coordinator, request.getSignal(), TraceContext.NONE)
                    .thenApply(status -> StreamReply.newBuilder().setStatus(status));
            case AWAIT_SIGNAL -> operations.await(coordinator, request.getAwaitSignal(), TraceContext.NONE)
                    .thenApply(awaited -> StreamReply.newBuilder().setAwaited(awaited));
            case HEARTBEAT -> operations.heartbeat(coordinator, request.getHeartbeat())
                    .thenApply(alive -> StreamReply.newBuilder().setHeartbeat(alive));
            case GET -> operations.get(coordinator, request.getGet(), executor)
                    .thenApply(transaction -> StreamReply.newBuilder().setTransaction(transaction));
            case WAIT -> operations.waitForEnd(coordinator, request.getWait(), null)
                    .thenApply(status -> StreamReply.newBuilder().setStatus(status));
            case PING -> CompletableFuture
                    .completedFuture(StreamReply.newBuilder().setPong(Ping.getDefaultInstance()));
            case REQUEST_NOT_SET -> throw ApiProblem.field("request", "missing",
                    "begin, register, bind, decide, prepare, resolve, heartbeat, get, wait, ping, try_branch, signal, await_signal");
        };
    }
}
