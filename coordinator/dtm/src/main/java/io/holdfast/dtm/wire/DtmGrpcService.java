package io.holdfast.dtm.wire;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.Empty;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.StreamObserver;
import io.holdfast.admission.access.Session;
import io.holdfast.core.Transaction;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.dtm.format.DtmResult;
import io.holdfast.dtm.format.DtmStatus;
import io.holdfast.dtm.format.DtmStep;
import io.holdfast.dtm.format.DtmTransactionJson;
import io.holdfast.dtm.transaction.DtmHandlers;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.ingress.http.Endpoints;
import io.holdfast.ingress.http.FlowRefusals;
import io.holdfast.ingress.http.RequestMemory;
import io.holdfast.protocol.GrpcCodes;
import io.holdfast.protocol.GrpcRefusal;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmGrpcRequests;
import io.holdfast.protocol.dtm.DtmProblem;
import io.holdfast.rpc.dtm.DtmGrpc.DtmImplBase;
import io.holdfast.rpc.dtm.DtmProto;
import io.holdfast.rpc.dtm.DtmProto.DtmBranchRequest;
import io.holdfast.rpc.dtm.DtmProto.DtmGidReply;
import io.holdfast.rpc.dtm.DtmProto.DtmProgress;
import io.holdfast.rpc.dtm.DtmProto.DtmProgressesReply;
import io.holdfast.rpc.dtm.DtmProto.DtmTopicRequest;
import io.holdfast.rpc.dtm.DtmProto.DtmTransaction;
import io.holdfast.runtime.trace.Tracing;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC service of dtm. Its clients read two statuses: ABORTED is a definite no, FAILED_PRECONDITION means
 * not finished yet. Thread-safe: no state.
 */
final class DtmGrpcService extends DtmImplBase {

    private static final Metadata.Key<String> CODE = Metadata.Key.of(GrpcRefusal.CODE_HEADER,
            Metadata.ASCII_STRING_MARSHALLER);
    private static final DtmResult.Refused STARTING = new DtmResult.Refused(HttpStatus.SERVICE_UNAVAILABLE.code(),
            "starting", "the server is still reading its log: retry later", null);

    private final Tracing tracing;

    private final DtmHandlers handlers;

    DtmGrpcService(DtmHandlers handlers, Tracing tracing) {
        this.tracing = tracing;
        this.handlers = handlers;
    }

    /** Translates a message; runs on the thread that may take time for it. */
    private interface Translation {
        DtmBody body() throws DtmProblem;
    }

    @Override
    public void newGid(Empty request, StreamObserver<DtmGidReply> observer) {
        Coordinator coordinator = Session.of(ServiceRequestContext.current()).coordinator();
        if (coordinator == null) {
            observer.onError(refusal(STARTING));
            return;
        }
        observer.onNext(DtmGidReply.newBuilder().setGid(coordinator.newGid()).build());
        observer.onCompleted();
    }

    @Override
    public void prepare(DtmProto.DtmRequest request, StreamObserver<Empty> observer) {
        answer(request, () -> DtmGrpcRequests.of(request), handlers::prepare, observer);
    }

    @Override
    public void submit(DtmProto.DtmRequest request, StreamObserver<Empty> observer) {
        answer(request, () -> DtmGrpcRequests.of(request), handlers::submit, observer);
    }

    @Override
    public void abort(DtmProto.DtmRequest request, StreamObserver<Empty> observer) {
        answer(request, () -> DtmGrpcRequests.of(request), handlers::abort, observer);
    }

    @Override
    public void registerBranch(DtmBranchRequest request, StreamObserver<Empty> observer) {
        answer(request, () -> DtmGrpcRequests.of(request), handlers::registerBranch, observer);
    }

    @Override
    public void prepareWorkflow(DtmProto.DtmRequest request, StreamObserver<DtmProgressesReply> observer) {
        answer(request, () -> DtmGrpcRequests.of(request), handlers::prepareWorkflow, observer,
                result -> progresses(((DtmResult.Progress) result).workflow()));
    }

    @Override
    public void subscribe(DtmTopicRequest request, StreamObserver<Empty> observer) {
        answer(request, () -> DtmGrpcRequests.of(request), topicChange("subscribe", handlers::subscribe), observer);
    }

    @Override
    public void unsubscribe(DtmTopicRequest request, StreamObserver<Empty> observer) {
        answer(request, () -> DtmGrpcRequests.of(request), topicChange("unsubscribe", handlers::unsubscribe), observer);
    }

    @Override
    public void deleteTopic(DtmTopicRequest request, StreamObserver<Empty> observer) {
        answer(request, () -> DtmGrpcRequests.of(request), topicChange("deleteTopic", handlers::deleteTopic), observer);
    }

    private static TopicChange topicChange(String command, DtmHandlers.Handler handler) {
        return new TopicChange(Session.of(ServiceRequestContext.current()), command, handler);
    }

    private static DtmProgressesReply progresses(TransactionView view) {
        Transaction workflow = view.transaction();
        DtmProgressesReply.Builder reply = DtmProgressesReply.newBuilder()
                .setTransaction(DtmTransaction.newBuilder().setGid(workflow.gid())
                        .setStatus(DtmStatus.of(workflow.state())).setRollbackReason(workflow.reason())
                        .setResult(DtmTransactionJson.result(workflow)));
        for (DtmStep step : DtmStep.of(view)) {
            reply.addProgresses(DtmProgress.newBuilder().setStatus(step.status())
                    .setBinData(UnsafeByteOperations.unsafeWrap(step.result().bytes()))
                    .setBranchID(step.branchId()).setOp(step.op()));
        }
        return reply.build();
    }

    private void answer(MessageLite message, Translation translation, DtmHandlers.Handler handler,
            StreamObserver<Empty> observer) {
        answer(message, translation, handler, observer, done -> Empty.getDefaultInstance());
    }

    private <R> void answer(MessageLite message, Translation translation, DtmHandlers.Handler handler,
            StreamObserver<R> observer, Function<DtmResult, R> reply) {
        Coordinator coordinator = Session.of(ServiceRequestContext.current()).coordinator();
        if (coordinator == null) {
            observer.onError(refusal(STARTING));
            return;
        }
        ServiceRequestContext context = ServiceRequestContext.current();
        CompletableFuture<Void> unused = RequestMemory.of(context).keptUntil(completedFuture(
                context.request().headers())
                .thenComposeAsync(
                        headers -> DtmHandlers.run(context.path(),
                                () -> handler.answer(new DtmRequest(tracing.forRequest(coordinator, headers), headers,
                                        translation.body(),
                                        DtmRequest.GRPC, context.blockingTaskExecutor()))),
                        Endpoints.executor(context, message.getSerializedSize())))
                .thenAcceptAsync(result -> end(observer, result, reply), context.eventLoop());
    }

    private static @Nullable StatusException error(DtmResult result) {
        return switch (result) {
            case DtmResult.Success success -> null;
            case DtmResult.Progress progress -> null;
            case DtmResult.Failure failure -> Status.ABORTED.withDescription(failure.message()).asException();
            case DtmResult.NominalFailure nominal -> error(nominal.actual());
            case DtmResult.Ongoing ongoing ->
                Status.FAILED_PRECONDITION.withDescription(ongoing.message()).asException();
            case DtmResult.Fault fault -> Status.INTERNAL.withDescription(fault.message()).asException();
            case DtmResult.Refused refused -> refusal(refused);
        };
    }

    private static <R> void end(StreamObserver<R> observer, DtmResult result, Function<DtmResult, R> reply) {
        StatusException error = error(result);
        if (error == null) {
            observer.onNext(reply.apply(result));
            observer.onCompleted();
        } else {
            observer.onError(error);
        }
    }

    private static StatusException refusal(DtmResult.Refused refused) {
        Metadata metadata = new Metadata();
        metadata.put(CODE, refused.code());
        Status status = refused.status() == HttpStatus.CONFLICT.code()
                ? Status.ABORTED
                : GrpcCodes.of(refused.code()).toStatus();
        return status.withDescription(refused.message())
                .asException(FlowRefusals.grpc(metadata, refused.flowRefusal()));
    }
}
