package io.holdfast.dtm;

import io.holdfast.admission.address.AddressGuard;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** The requests that HTTP, JSON-RPC and gRPC share. Each protocol translates them, and the answers. */
final class DtmHandlers {

    private final DtmTcc tcc;
    private final DtmSaga saga;
    private final DtmMessage message;
    private final DtmWorkflow workflow;
    private final DtmTopics topics;

    DtmHandlers(AddressGuard guard, DtmGidCase gids, int maxBranches, long xaDelayMillis, DtmCallOrder order) {
        this.tcc = new DtmTcc(guard, gids, order);
        this.saga = new DtmSaga(guard, gids, maxBranches);
        this.topics = new DtmTopics(guard, maxBranches, gids.flag());
        this.message = new DtmMessage(guard, gids, maxBranches, topics, order);
        this.workflow = new DtmWorkflow(guard, gids, new XaStepDelay(xaDelayMillis));
    }

    CompletableFuture<DtmResult> prepare(DtmRequest request) throws DtmProblem {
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

    CompletableFuture<DtmResult> submit(DtmRequest request) throws DtmProblem {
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

    CompletableFuture<DtmResult> abort(DtmRequest request) throws DtmProblem {
        return tcc.abort(request);
    }

    CompletableFuture<DtmResult> registerBranch(DtmRequest request) throws DtmProblem {
        return request.transType().equals("workflow") ? workflow.register(request) : tcc.register(request);
    }

    CompletableFuture<DtmResult> prepareWorkflow(DtmRequest request) throws DtmProblem {
        return workflow.prepare(request);
    }

    CompletableFuture<DtmResult> subscribe(DtmRequest request) throws DtmProblem {
        return topics.subscribe(request);
    }

    CompletableFuture<DtmResult> unsubscribe(DtmRequest request) throws DtmProblem {
        return topics.unsubscribe(request);
    }

    CompletableFuture<DtmResult> deleteTopic(DtmRequest request) throws DtmProblem {
        return topics.delete(request);
    }

    /** Runs a request. The future never fails: a failure becomes a result too. */
    static CompletableFuture<DtmResult> run(String path, Callable<CompletableFuture<DtmResult>> request) {
        try {
            return request.call().exceptionally(failure -> DtmAnswers.failed(path, failure));
        } catch (Exception e) {
            return CompletableFuture.completedFuture(DtmAnswers.failed(path, e));
        }
    }

    /** One of the requests. */
    interface Handler {
        CompletableFuture<DtmResult> answer(DtmRequest request) throws DtmProblem;
    }
}
