package io.holdfast.dtm.transaction;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.dtm.format.DtmAnswers;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.dtm.format.DtmResult;
import io.holdfast.dtm.format.TransType;
import io.holdfast.dtm.store.DtmBegins;
import io.holdfast.dtm.store.DtmCallOrder;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** The requests that HTTP, JSON-RPC and gRPC share. Each protocol translates them, and the answers. */
public final class DtmHandlers {

    private final DtmTcc tcc;
    private final DtmSaga saga;
    private final DtmMessage message;
    private final DtmWorkflow workflow;
    private final DtmTopics topics;

    public DtmHandlers(DtmBegins begins, int maxBranches, long xaDelayMillis, DtmCallOrder order) {
        this.tcc = new DtmTcc(begins, order);
        this.saga = new DtmSaga(begins, maxBranches);
        this.topics = new DtmTopics(begins.guard(), maxBranches, begins.gids().flag());
        this.message = new DtmMessage(begins, maxBranches, topics, order);
        this.workflow = new DtmWorkflow(begins, new XaStepDelay(xaDelayMillis));
    }

    public CompletableFuture<DtmResult> prepare(DtmRequest request) throws DtmProblem {
        String transType = request.transType();
        TransType type = TransType.parse(transType);
        request.requireProtocol();
        return switch (type) {
            case TCC, XA -> tcc.prepare(request, type);
            case MSG -> message.prepare(request);
            case SAGA -> throw DtmProblem.field("trans_type", transType, "tcc; a saga is not prepared, its submit"
                    + " begins it");
            case WORKFLOW -> throw DtmProblem.field("trans_type", transType, "tcc, xa, msg; prepareWorkflow begins a"
                    + " workflow");
            case null -> completedFuture(DtmAnswers.unknownType(transType));
        };
    }

    public CompletableFuture<DtmResult> submit(DtmRequest request) throws DtmProblem {
        String transType = request.transType();
        TransType type = TransType.parse(transType);
        request.requireProtocol();
        return switch (type) {
            case TCC, XA -> tcc.submit(request, type);
            case SAGA -> saga.submit(request);
            case MSG -> message.submit(request);
            case WORKFLOW -> workflow.submit(request);
            case null -> completedFuture(DtmAnswers.unknownType(transType));
        };
    }

    public CompletableFuture<DtmResult> abort(DtmRequest request) throws DtmProblem {
        return tcc.abort(request);
    }

    public CompletableFuture<DtmResult> registerBranch(DtmRequest request) throws DtmProblem {
        return request.type() == TransType.WORKFLOW ? workflow.register(request) : tcc.register(request);
    }

    public CompletableFuture<DtmResult> prepareWorkflow(DtmRequest request) throws DtmProblem {
        return workflow.prepare(request);
    }

    public CompletableFuture<DtmResult> subscribe(DtmRequest request) throws DtmProblem {
        return topics.subscribe(request);
    }

    public CompletableFuture<DtmResult> unsubscribe(DtmRequest request) throws DtmProblem {
        return topics.unsubscribe(request);
    }

    public CompletableFuture<DtmResult> deleteTopic(DtmRequest request) throws DtmProblem {
        return topics.delete(request);
    }

    /** Runs a request. The future never fails: a failure becomes a result too. */
    public static CompletableFuture<DtmResult> run(String path, Callable<CompletableFuture<DtmResult>> request) {
        try {
            return request.call().exceptionally(failure -> DtmAnswers.failed(path, failure));
        } catch (Exception e) {
            return completedFuture(DtmAnswers.failed(path, e));
        }
    }

    /** One of the requests. */
    public interface Handler {
        CompletableFuture<DtmResult> answer(DtmRequest request) throws DtmProblem;
    }
}
