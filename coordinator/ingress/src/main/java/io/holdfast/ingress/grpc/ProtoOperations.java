package io.holdfast.ingress.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Signal;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.engine.operations.WorkflowOperations;
import io.holdfast.ingress.api.NativeApi;
import io.holdfast.rpc.v1.AwaitSignalReply;
import io.holdfast.rpc.v1.AwaitSignalRequest;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.BindReply;
import io.holdfast.rpc.v1.BindRequest;
import io.holdfast.rpc.v1.DecideRequest;
import io.holdfast.rpc.v1.GetRequest;
import io.holdfast.rpc.v1.HeartbeatReply;
import io.holdfast.rpc.v1.HeartbeatRequest;
import io.holdfast.rpc.v1.ListReply;
import io.holdfast.rpc.v1.PrepareRequest;
import io.holdfast.rpc.v1.RegisterRequest;
import io.holdfast.rpc.v1.ReportResultRequest;
import io.holdfast.rpc.v1.ResolveRequest;
import io.holdfast.rpc.v1.SignalRequest;
import io.holdfast.rpc.v1.Transaction;
import io.holdfast.rpc.v1.TransactionStatus;
import io.holdfast.rpc.v1.TransactionSummary;
import io.holdfast.rpc.v1.WaitRequest;
import io.holdfast.runtime.call.TraceContext;
import io.holdfast.runtime.trace.Tracing;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The operations that calls and streams share, from message to message. Each may throw a refusal. */
final class ProtoOperations {

    /** In every language, clients accept messages of 4 MiB by default. */
    private static final int MAX_PAGE_BYTES = 4_000_000;

    private final NativeApi api;
    private final Tracing tracing;

    private final DecisionWait decisionWait;

    /** When the wait of a decision ends. */
    enum DecisionWait {
        FINISHED, DELIVERED
    }

    ProtoOperations(NativeApi api, Tracing tracing, DecisionWait decisionWait) {
        this.decisionWait = decisionWait;
        this.tracing = tracing;
        this.api = api;
    }

    CompletableFuture<TransactionStatus> begin(Coordinator coordinator, BeginRequest request, TraceContext metadata) {
        TraceContext trace = GrpcTrace.of(request, metadata);
        return api.operations().begin(tracing.forRequest(coordinator, trace), ProtoRequests.beginning(request, trace))
                .thenApply(ProtoOperations::status);
    }

    CompletableFuture<TransactionStatus> register(Coordinator coordinator, RegisterRequest request) {
        return api.operations().register(coordinator, ProtoRequests.known(request).getGid(),
                ProtoRequests.branches(request.getBranchesList()), request.getJoined(), ProtoRequests.tried(request))
                .thenApply(ProtoOperations::status);
    }

    CompletableFuture<BindReply> bind(Coordinator coordinator, BindRequest request) {
        return api.operations().bind(coordinator,
                new Command.Bind(ProtoRequests.known(request).getGid(), request.getBranchId(), request.getAddress()))
                .thenApply(address -> BindReply.newBuilder().setAddress(address.toString()).build());
    }

    CompletableFuture<TransactionStatus> decide(Coordinator coordinator, DecideRequest request, TraceContext metadata) {
        Bounds.number("wait_millis", request.getWaitMillis(), 0, Bounds.MAX_WAIT_MILLIS);
        Coordinator traced = tracing.forRequest(coordinator,
                GrpcTrace.ofDecision(request.getTraceparent(), request.getTracestate(), metadata));
        return api.operations().decide(traced, ProtoRequests.decision(request))
                .thenCompose(done -> afterWait(coordinator, done, request.getWaitMillis()));
    }

    CompletableFuture<TransactionStatus> prepare(Coordinator coordinator, PrepareRequest request,
            TraceContext metadata) {
        Coordinator traced = tracing.forRequest(coordinator,
                GrpcTrace.ofDecision(request.getTraceparent(), request.getTracestate(), metadata));
        return api.operations().prepare(traced, ProtoRequests.preparation(request)).thenApply(ProtoOperations::status);
    }

    CompletableFuture<TransactionStatus> resolve(Coordinator coordinator, ResolveRequest request,
            TraceContext metadata) {
        Bounds.number("wait_millis", ProtoRequests.known(request).getWaitMillis(), 0, Bounds.MAX_WAIT_MILLIS);
        Coordinator traced = tracing.forRequest(coordinator,
                GrpcTrace.ofDecision(request.getTraceparent(), request.getTracestate(), metadata));
        return api.operations()
                .resolve(traced, request.getGid(), ProtoEnum.DECISION.required(request.getDecisionValue()),
                        request.getReason())
                .thenCompose(done -> afterWait(coordinator, done, request.getWaitMillis()));
    }

    private CompletableFuture<TransactionStatus> afterWait(Coordinator coordinator, Reply.Done done, int waitMillis) {
        if (waitMillis == 0 || done.transaction().state().isFinished()) {
            return CompletableFuture.completedFuture(status(done));
        }
        // The decision is durable, whatever happens to the wait.
        return (decisionWait == DecisionWait.DELIVERED
                ? api.waitForDelivery(coordinator, done.transaction(), waitMillis)
                        .thenApply(delivered -> delivered == null
                                ? status(done)
                                : ProtoViews.status(delivered, done.changed()).toBuilder()
                                        .setDelivered(!delivered.state().isFinished()).build())
                : api.waitForEnd(coordinator, done.transaction().gid(), waitMillis, null)
                        .thenApply(transaction -> ProtoViews.status(transaction, done.changed())))
                .exceptionally(failure -> status(done));
    }

    CompletableFuture<TransactionStatus> signal(Coordinator coordinator, SignalRequest request, TraceContext metadata) {
        return api.signal(tracing.forRequest(coordinator, metadata),
                new Command.SendSignal(ProtoRequests.known(request).getGid(), request.getName(), request.getId(),
                        Payload.of(request.getPayload().toByteArray()), request.getReceived()))
                .thenApply(ProtoOperations::status);
    }

    CompletableFuture<AwaitSignalReply> await(Coordinator coordinator, AwaitSignalRequest request,
            TraceContext metadata) {
        Command.Await await = new Command.Await(ProtoRequests.known(request).getGid(), request.getBranchId(),
                request.getStep(), request.getName(), request.getTimeoutMillis(), request.getUnreadableId());
        return WorkflowOperations.await(tracing.forRequest(coordinator, metadata), await).thenApply(result -> {
            AwaitSignalReply.Builder reply = AwaitSignalReply.newBuilder().setEnded(result.hasEnded());
            Signal signal = result.signal();
            return (signal == null
                    ? reply
                    : reply.setSignalId(signal.id()).setPayload(ByteString.copyFrom(signal.payload().bytes()))).build();
        });
    }

    CompletableFuture<TransactionStatus> report(Coordinator coordinator, ReportResultRequest request) {
        return WorkflowOperations.report(coordinator, new Command.ReportResult(ProtoRequests.known(request).getGid(),
                request.getBranchId(), request.getResult())).thenApply(ProtoOperations::status);
    }

    CompletableFuture<Transaction> get(Coordinator coordinator, GetRequest request, Executor executor) {
        return api.operations().find(coordinator, ProtoRequests.known(request).getGid())
                .thenApplyAsync(ProtoViews::details, executor);
    }

    CompletableFuture<TransactionStatus> waitForEnd(Coordinator coordinator, WaitRequest request,
            @Nullable CompletionStage<?> clientLeft) {
        String gid = ProtoRequests.known(request).getGid();
        long millis = request.hasTimeoutMillis() ? request.getTimeoutMillis() : Bounds.DEFAULT_WAIT_MILLIS;
        return (request.getUntilDecided()
                ? api.waitForDecision(coordinator, gid, millis, clientLeft)
                : api.waitForEnd(coordinator, gid, millis, clientLeft))
                .thenApply(transaction -> ProtoViews.status(transaction, false));
    }

    CompletableFuture<HeartbeatReply> heartbeat(Coordinator coordinator, HeartbeatRequest request) {
        return api.operations().heartbeat(coordinator, ProtoRequests.known(request).getGidsList())
                .thenApply(alive -> HeartbeatReply
                        .newBuilder().setNoted(alive.noted()).addAllIgnored(alive.ignored()).build());
    }

    /** A page that every client accepts: one that would be larger ends earlier. */
    CompletableFuture<ListReply> list(Coordinator coordinator, ListQuery query, Executor executor) {
        return api.operations().list(coordinator, query).thenComposeAsync(page -> {
            ListReply.Builder reply = ListReply.newBuilder().setNextCursor(page.nextCursor());
            int bytes = 0;
            for (int i = 0; i < page.transactions().size(); i++) {
                TransactionSummary summary = ProtoViews.summary(page.transactions().get(i), page.calls().get(i));
                bytes += CodedOutputStream.computeMessageSize(ListReply.TRANSACTIONS_FIELD_NUMBER, summary);
                if (bytes > MAX_PAGE_BYTES && reply.getTransactionsCount() > 0) {
                    // Only the engine knows the cursor after the last transaction that fits.
                    return list(coordinator, query.at(query.cursor(), reply.getTransactionsCount()), executor);
                }
                reply.addTransactions(summary);
            }
            return CompletableFuture.completedFuture(reply.build());
        }, executor);
    }

    static TransactionStatus status(Reply.Done done) {
        return ProtoViews.status(done.transaction(), done.changed());
    }
}
