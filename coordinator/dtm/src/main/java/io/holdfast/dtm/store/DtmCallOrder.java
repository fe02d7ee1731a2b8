package io.holdfast.dtm.store;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.core.SagaOrder;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.protocol.dtm.CallOrder;
import java.util.concurrent.CompletableFuture;

/** Selects the call order of a new transaction: sequential if the configuration, the request or the stored flag asks for it. Thread-safe. */
public final class DtmCallOrder {

    private final StoredFlag sequential = new StoredFlag("sequential-calls");
    private final CallOrder configured;

    public DtmCallOrder(CallOrder configured) {
        this.configured = configured;
    }

    public CompletableFuture<CallOrder> of(DtmRequest request) {
        // Rules without ordered calls stay active on the data of an earlier release until every node has started.
        CallOrder usual = request.coordinator().activeVersion() < SagaOrder.REVERSE_SINCE_VERSION
                ? CallOrder.PARALLEL
                : configured;
        return usual.forRequest(request.headers()) == CallOrder.SEQUENTIAL
                ? completedFuture(CallOrder.SEQUENTIAL)
                : sequential.isSet(request.coordinator(), request.executor())
                        .thenApply(isSet -> isSet ? CallOrder.SEQUENTIAL : CallOrder.PARALLEL);
    }

    public StoredFlag flag() {
        return sequential;
    }
}
