package io.holdfast.server.dtm;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.MessageLite;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.StreamObserver;
import io.holdfast.engine.Coordinator;
import io.holdfast.rpc.dtm.DtmGrpc.DtmImplBase;
import io.holdfast.rpc.dtm.DtmProto;
import io.holdfast.rpc.dtm.DtmProto.DtmBranchRequest;
import io.holdfast.rpc.dtm.DtmProto.DtmGidReply;
import io.holdfast.rpc.dtm.DtmProto.DtmProgress;
import io.holdfast.rpc.dtm.DtmProto.DtmProgressesReply;
import io.holdfast.rpc.dtm.DtmProto.DtmTopicRequest;
import io.holdfast.rpc.dtm.DtmProto.DtmTransaction;
import io.holdfast.server.http.Answers;
import io.holdfast.server.http.Endpoints;
import io.holdfast.server.http.GrpcCodes;
import io.holdfast.server.http.GrpcRefusal;
import io.holdfast.server.http.Lifecycle;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The gRPC service of dtm. Its clients read two statuses: ABORTED is a definite no, FAILED_PRECONDITION means
 * not finished yet. Thread-safe: no state.
 */
final class DtmGrpcService extends DtmImplBase {

    private static final Metadata.Key<String> CODE = Metadata.Key.of(GrpcRefusal.CODE_HEADER,
            Metadata.ASCII_STRING_MARSHALLER);
    private static final int TOO_EARLY = 425;

    private final Lifecycle lifecycle;
    private final Endpoints endpoints;
    private final DtmHandlers handlers;

    /** @param endpoints answers failures as over HTTP */
    DtmGrpcService(Lifecycle lifecycle, Endpoints endpoints, DtmHandlers handlers) {
        this.lifecycle = lifecycle;
        this.endpoints = endpoints;
        this.handlers = handlers;
    }

    /** Translates a message; runs on the thread that may take time for it. */
    private interface Translation {
        DtmBody body() throws DtmProblem;
    }

    @Override
    public void newGid(Empty request, StreamObserver<DtmGidReply> observer) {
        Coordinator coordinator = lifecycle.coordinator();
        if (coordinator == null) {
            observer.onError(refusal(Answers.starting()));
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
                DtmGrpcService::progresses);
    }

    @Override
    public void subscribe(DtmTopicRequest request, StreamObserver<Empty> observer) {
        answer(request, () -> DtmGrpcRequests.of(request), handlers::subscribe, observer);
    }

    @Override
    public void unsubscribe(DtmTopicRequest request, StreamObserver<Empty> observer) {
        answer(request, () -> DtmGrpcRequests.of(request), handlers::unsubscribe, observer);
    }

    @Override
    public void deleteTopic(DtmTopicRequest request, StreamObserver<Empty> observer) {
        answer(request, () -> DtmGrpcRequests.of(request), handlers::deleteTopic, observer);
    }

    private static DtmProgressesReply progresses(AggregatedHttpResponse answer) {
        JsonNode body = Answers.body(answer);
        JsonNode transaction = body.path("transaction");
        DtmProgressesReply.Builder reply = DtmProgressesReply.newBuilder()
                .setTransaction(DtmTransaction.newBuilder().setGid(transaction.path("gid").asText())
                        .setStatus(transaction.path("status").asText())
                        .setRollbackReason(transaction.path("rollback_reason").asText())
                        .setResult(transaction.path("result").asText()));
        for (JsonNode step : body.path("progresses")) {
            reply.addProgresses(DtmProgress.newBuilder().setStatus(step.path("status").asText())
                    .setBinData(ByteString.copyFrom(Base64.getDecoder().decode(step.path("bin_data").asText())))
                    .setBranchID(step.path("branch_id").asText()).setOp(step.path("op").asText()));
        }
        return reply.build();
    }

    private void answer(MessageLite message, Translation translation, DtmHandlers.Handler handler,
            StreamObserver<Empty> observer) {
        answer(message, translation, handler, observer, done -> Empty.getDefaultInstance());
    }

    private <R> void answer(MessageLite message, Translation translation, DtmHandlers.Handler handler,
            StreamObserver<R> observer, Function<AggregatedHttpResponse, R> reply) {
        Coordinator coordinator = lifecycle.coordinator();
        if (coordinator == null) {
            observer.onError(refusal(Answers.starting()));
            return;
        }
        ServiceRequestContext context = ServiceRequestContext.current();
        Endpoints.Request request = Endpoints.Request.routed(coordinator, context, context.request().headers(),
                new byte[0]);
        Executor executor = Endpoints.executor(context, message.getSerializedSize());
        CompletableFuture<Void> unused = CompletableFuture.completedFuture(request)
                .thenComposeAsync(received -> endpoints.answer(one -> handler.answer(new DtmRequest(coordinator,
                        one.headers(), translation.body(), DtmRequest.GRPC, one.readers())), received),
                        executor)
                .thenAcceptAsync(answer -> end(observer, answer, reply), context.eventLoop());
    }

    private static <R> void end(StreamObserver<R> observer, AggregatedHttpResponse answer,
            Function<AggregatedHttpResponse, R> reply) {
        if (answer.status().equals(HttpStatus.OK)) {
            observer.onNext(reply.apply(answer));
            observer.onCompleted();
        } else {
            observer.onError(refusal(answer));
        }
    }

    private static StatusException refusal(AggregatedHttpResponse answer) {
        JsonNode said = Answers.body(answer);
        String code = said.path("code").asText();
        Metadata metadata = new Metadata();
        if (!code.isEmpty()) {
            metadata.put(CODE, code);
        }
        Status.Code status = switch (answer.status().code()) {
            case 409 -> Status.Code.ABORTED;
            case TOO_EARLY -> Status.Code.FAILED_PRECONDITION;
            default -> GrpcCodes.of(code);
        };
        return new StatusException(status.toStatus().withDescription(said.path("message").asText()), metadata);
    }
}
