package io.holdfast.ingress.grpc;

import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.admission.access.Session;
import io.holdfast.api.internal.StreamFeatures;
import io.holdfast.auth.AccessPolicy;
import io.holdfast.auth.AccessToken;
import io.holdfast.delivery.ParticipantRouter;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.engine.operations.OperatorCommand;
import io.holdfast.ingress.api.NativeApi;
import io.holdfast.ingress.http.RequestMemory;
import io.holdfast.rpc.v1.AwaitSignalReply;
import io.holdfast.rpc.v1.AwaitSignalRequest;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.BindReply;
import io.holdfast.rpc.v1.BindRequest;
import io.holdfast.rpc.v1.ClientFrame;
import io.holdfast.rpc.v1.CoordinatorGrpc.CoordinatorImplBase;
import io.holdfast.rpc.v1.DecideRequest;
import io.holdfast.rpc.v1.GetRequest;
import io.holdfast.rpc.v1.HeartbeatReply;
import io.holdfast.rpc.v1.HeartbeatRequest;
import io.holdfast.rpc.v1.HelloReply;
import io.holdfast.rpc.v1.HelloRequest;
import io.holdfast.rpc.v1.ListReply;
import io.holdfast.rpc.v1.ListRequest;
import io.holdfast.rpc.v1.NewGidsReply;
import io.holdfast.rpc.v1.NewGidsRequest;
import io.holdfast.rpc.v1.OperateAllReply;
import io.holdfast.rpc.v1.OperateAllRequest;
import io.holdfast.rpc.v1.OperateRequest;
import io.holdfast.rpc.v1.PrepareRequest;
import io.holdfast.rpc.v1.RegisterRequest;
import io.holdfast.rpc.v1.ReportResultRequest;
import io.holdfast.rpc.v1.ResolveRequest;
import io.holdfast.rpc.v1.ServerFrame;
import io.holdfast.rpc.v1.SignalRequest;
import io.holdfast.rpc.v1.Transaction;
import io.holdfast.rpc.v1.TransactionStatus;
import io.holdfast.rpc.v1.TransactionSummary;
import io.holdfast.rpc.v1.TryReply;
import io.holdfast.rpc.v1.TryRequest;
import io.holdfast.rpc.v1.VerifyContextReply;
import io.holdfast.rpc.v1.VerifyContextRequest;
import io.holdfast.rpc.v1.WaitRequest;
import io.holdfast.rpc.v1.WatchRequest;
import io.holdfast.runtime.Lifecycle;
import io.holdfast.runtime.call.TraceContext;
import io.holdfast.runtime.trace.Tracing;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The calls of holdfast.v1. Thread-safe: no state. */
final class CoordinatorService extends CoordinatorImplBase {

    private static final int MAX_CONTEXT_CHARS = 2_048;

    /** Ignores frames that a client sends after its call has ended. */
    private static final StreamObserver<ClientFrame> IGNORED = new StreamObserver<>() {
        @Override
        public void onNext(ClientFrame frame) {
        }

        @Override
        public void onError(Throwable gone) {
        }

        @Override
        public void onCompleted() {
        }
    };

    private final Lifecycle lifecycle;
    private final NativeApi api;
    private final ProtoOperations operations;
    private final ProtoOperations untilDelivered;
    private final TryCalls tries;
    private final @Nullable AccessToken token;
    private final HelloReplies hellos;

    CoordinatorService(Lifecycle lifecycle, NativeApi api, ParticipantRouter workers, @Nullable AccessToken token,
            HelloReplies hellos,
            Tracing tracing) {
        this.token = token;
        this.hellos = hellos;
        this.tries = new TryCalls(api.operations(), workers, tracing);
        this.lifecycle = lifecycle;
        this.api = api;
        this.operations = new ProtoOperations(api, tracing, ProtoOperations.DecisionWait.FINISHED);
        this.untilDelivered = new ProtoOperations(api, tracing, ProtoOperations.DecisionWait.DELIVERED);
    }

    @Override
    public void hello(HelloRequest request, StreamObserver<HelloReply> observer) {
        answer(observer,
                coordinator -> CompletableFuture.completedFuture(hellos.to(Session.of(context()).principal(),
                        context().request().headers().contains(AccessPolicy.FORWARDED_BY))));
    }

    @Override
    public void newGids(NewGidsRequest request, StreamObserver<NewGidsReply> observer) {
        answer(observer, coordinator -> CompletableFuture.completedFuture(NewGidsReply.newBuilder()
                .addAllGids(api.operations().newGids(coordinator, ProtoRequests.known(request).getCount() == 0
                        ? 1
                        : request.getCount()))
                .build()));
    }

    @Override
    public void begin(BeginRequest request, StreamObserver<TransactionStatus> observer) {
        answer(observer, coordinator -> operations.begin(coordinator, request, metadata()));
    }

    @Override
    public void register(RegisterRequest request, StreamObserver<TransactionStatus> observer) {
        answer(observer, coordinator -> operations.register(coordinator, request));
    }

    @Override
    public void bind(BindRequest request, StreamObserver<BindReply> observer) {
        answer(observer, coordinator -> operations.bind(coordinator, request));
    }

    @Override
    public void decide(DecideRequest request, StreamObserver<TransactionStatus> observer) {
        answer(observer, coordinator -> operations.decide(coordinator, request, metadata()));
    }

    @Override
    public void prepare(PrepareRequest request, StreamObserver<TransactionStatus> observer) {
        answer(observer, coordinator -> operations.prepare(coordinator, request, metadata()));
    }

    @Override
    public void resolve(ResolveRequest request, StreamObserver<TransactionStatus> observer) {
        answer(observer, coordinator -> operations.resolve(coordinator, request, metadata()));
    }

    @Override
    public void signal(SignalRequest request, StreamObserver<TransactionStatus> observer) {
        answer(observer, coordinator -> operations.signal(coordinator, request, metadata()));
    }

    @Override
    public void awaitSignal(AwaitSignalRequest request, StreamObserver<AwaitSignalReply> observer) {
        answer(observer, coordinator -> operations.await(coordinator, request, metadata()));
    }

    @Override
    public void reportResult(ReportResultRequest request, StreamObserver<TransactionStatus> observer) {
        answer(observer, coordinator -> operations.report(coordinator, request));
    }

    @Override
    public void try_(TryRequest request, StreamObserver<TryReply> observer) {
        answer(observer, coordinator -> tries.call(Session.of(context()), coordinator, request, metadata()));
    }

    @Override
    public void verifyContext(VerifyContextRequest request, StreamObserver<VerifyContextReply> observer) {
        answer(observer, coordinator -> {
            Bounds.text("content", ProtoRequests.known(request).getContent(), 1, MAX_CONTEXT_CHARS);
            boolean isValid = token != null && token.hasSigned(request.getContent(), request.getSignature());
            return CompletableFuture.completedFuture(VerifyContextReply.newBuilder().setValid(isValid).build());
        });
    }

    @Override
    public void get(GetRequest request, StreamObserver<Transaction> observer) {
        Executor executor = context().blockingTaskExecutor();
        answer(observer, coordinator -> operations.get(coordinator, request, executor));
    }

    @Override
    public void wait(WaitRequest request, StreamObserver<TransactionStatus> observer) {
        CompletableFuture<?> clientLeft = context().log().whenComplete();
        answer(observer, coordinator -> operations.waitForEnd(coordinator, request, clientLeft));
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatReply> observer) {
        answer(observer, coordinator -> operations.heartbeat(coordinator, request));
    }

    @Override
    public void list(ListRequest request, StreamObserver<ListReply> observer) {
        Executor executor = context().blockingTaskExecutor();
        answer(observer, coordinator -> operations.list(coordinator, ProtoRequests.query(request), executor));
    }

    @Override
    public void operate(OperateRequest request, StreamObserver<TransactionStatus> observer) {
        answer(observer, coordinator -> {
            OperatorCommand order = new OperatorCommand(
                    ProtoEnum.ACTION.required(ProtoRequests.known(request).getActionValue()), request.getActor(),
                    request.getReason());
            return api.operate(coordinator, request.getGid(), order, request.getConfirmGid(), false)
                    .thenApply(ProtoOperations::status);
        });
    }

    @Override
    public void operateAll(OperateAllRequest request, StreamObserver<OperateAllReply> observer) {
        Executor executor = context().blockingTaskExecutor();
        answer(observer, coordinator -> api.operateAll(Session.of(context()), coordinator, ProtoRequests.batch(request))
                .thenApplyAsync(ProtoViews::batch, executor));
    }

    @Override
    public void watch(WatchRequest request, StreamObserver<TransactionSummary> observer) {
        Coordinator coordinator = Session.of(context()).coordinator();
        if (coordinator == null) {
            observer.onError(GrpcErrors.starting());
            return;
        }
        WatchCall.open(api, lifecycle, coordinator, request, observer, context());
    }

    @Override
    public StreamObserver<ClientFrame> connect(StreamObserver<ServerFrame> observer) {
        ServiceRequestContext context = context();
        Session session = Session.of(context);
        Coordinator coordinator = session.coordinator();
        if (coordinator == null) {
            observer.onError(GrpcErrors.starting());
            return IGNORED;
        }
        context.clearRequestTimeout();
        // The limit applies to each message, not to the whole stream, which lasts for days.
        context.setMaxRequestLength(0);
        ConnectStream stream = new ConnectStream((ServerCallStreamObserver<ServerFrame>) observer,
                context.eventLoop(), RequestMemory.of(context),
                new StreamRequests(
                        context.request().headers().contains(StreamFeatures.WAIT_HEADER, StreamFeatures.UNTIL_DELIVERED)
                                ? untilDelivered
                                : operations,
                        tries, lifecycle, session, coordinator,
                        context.blockingTaskExecutor(), metadata()));
        stream.start();
        session.onDenied(context, () -> stream.revoke(context.eventLoop()));
        Lifecycle.Registration atStop = lifecycle.atDrain(() -> context.eventLoop().execute(stream::drain));
        CompletableFuture<Void> unused = context.log().whenComplete().thenAccept(log -> atStop.cancel());
        return stream;
    }

    private static TraceContext metadata() {
        return TraceContext.of(context().request().headers());
    }

    private static ServiceRequestContext context() {
        return ServiceRequestContext.current();
    }

    /** Sends answers from the event loop: the engine completes its futures on the thread of the core. */
    private <T> void answer(StreamObserver<T> observer, Function<Coordinator, CompletableFuture<T>> operation) {
        Coordinator coordinator = Session.of(context()).coordinator();
        if (coordinator == null) {
            observer.onError(GrpcErrors.starting());
            return;
        }
        CompletableFuture<T> result;
        try {
            result = operation.apply(coordinator);
        } catch (RuntimeException e) {
            observer.onError(GrpcErrors.of(e));
            return;
        }
        CompletableFuture<Void> unused = RequestMemory.of(context()).keptUntil(result)
                .handleAsync((message, failure) -> {
                    if (failure == null) {
                        observer.onNext(message);
                        observer.onCompleted();
                    } else {
                        observer.onError(GrpcErrors.of(failure));
                    }
                    return null;
                }, context().eventLoop());
    }
}
