package io.holdfast.server.dtm;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.server.participant.AddressGuard;
import java.util.concurrent.CompletableFuture;

/** The requests that HTTP, JSON-RPC and gRPC share. Each protocol translates them, and the answers. */
final class DtmHandlers {

    private final DtmTcc tcc;
    private final DtmSaga saga;
    private final DtmMessage message;
    private final DtmWorkflow workflow;
    private final DtmTopics topics;

    DtmHandlers(AddressGuard guard, int maxBranches, PreparedTransactions prepared) {
        this.tcc = new DtmTcc(guard);
        this.saga = new DtmSaga(guard, maxBranches);
        this.topics = new DtmTopics(guard, maxBranches);
        this.message = new DtmMessage(guard, maxBranches, prepared, topics);
        this.workflow = new DtmWorkflow(guard, prepared);
    }

    CompletableFuture<AggregatedHttpResponse> prepare(DtmRequest request) throws DtmProblem {
        String transType = request.transType();
        request.requireProtocol();
        return switch (transType) {
            case "tcc", "xa" -> tcc.prepare(request);
            case "msg" -> message.prepare(request);
            case "saga" -> throw DtmProblem.field("trans_type", transType, "tcc; a saga is not prepared, its submit"
                    + " begins it");
            case "workflow" -> throw DtmProblem.field("trans_type", transType, "tcc, xa, msg; prepareWorkflow begins a"
                    + " workflow");
            default -> CompletableFuture.completedFuture(DtmAnswers.unknownType(transType));
        };
    }

    CompletableFuture<AggregatedHttpResponse> submit(DtmRequest request) throws DtmProblem {
        String transType = request.transType();
        request.requireProtocol();
        return switch (transType) {
            case "tcc", "xa" -> tcc.submit(request);
            case "saga" -> saga.submit(request);
            case "msg" -> message.submit(request);
            case "workflow" -> workflow.submit(request);
            default -> CompletableFuture.completedFuture(DtmAnswers.unknownType(transType));
        };
    }

    CompletableFuture<AggregatedHttpResponse> abort(DtmRequest request) throws DtmProblem {
        return tcc.abort(request);
    }

    CompletableFuture<AggregatedHttpResponse> registerBranch(DtmRequest request) throws DtmProblem {
        return request.transType().equals("workflow") ? workflow.register(request) : tcc.register(request);
    }

    CompletableFuture<AggregatedHttpResponse> prepareWorkflow(DtmRequest request) throws DtmProblem {
        return workflow.prepare(request);
    }

    CompletableFuture<AggregatedHttpResponse> subscribe(DtmRequest request) throws DtmProblem {
        return topics.subscribe(request);
    }

    CompletableFuture<AggregatedHttpResponse> unsubscribe(DtmRequest request) throws DtmProblem {
        return topics.unsubscribe(request);
    }

    CompletableFuture<AggregatedHttpResponse> deleteTopic(DtmRequest request) throws DtmProblem {
        return topics.delete(request);
    }

    /** One of the requests. */
    interface Handler {
        CompletableFuture<AggregatedHttpResponse> answer(DtmRequest request) throws DtmProblem;
    }
}
