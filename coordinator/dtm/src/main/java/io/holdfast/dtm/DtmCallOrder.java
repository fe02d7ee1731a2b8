package io.holdfast.dtm;

import io.holdfast.core.SagaOrder;
import io.holdfast.protocol.dtm.CallOrder;
import java.util.concurrent.CompletableFuture;

/** Selects the call order of a new transaction: sequential if the configuration, the request or the stored flag asks for it. Thread-safe. */
public final class DtmCallOrder {

    private final StoredFlag sequential = new StoredFlag("sequential-calls");
    private final CallOrder configured;

    public DtmCallOrder(CallOrder configured) {
        this.configured = configured;
    }

    CompletableFuture<CallOrder> of(DtmRequest request) {
        // Until a rolling upgrade from a release without ordered calls is complete, the cluster makes parallel calls as that release does.
        CallOrder usual = request.coordinator().activeVersion() < SagaOrder.REVERSE_SINCE_VERSION
                ? CallOrder.PARALLEL
                : configured;
        return usual.forRequest(request.headers()) == CallOrder.SEQUENTIAL
                ? CompletableFuture.completedFuture(CallOrder.SEQUENTIAL)
                : sequential.isSet(request.coordinator(), request.executor())
                        .thenApply(isSet -> isSet ? CallOrder.SEQUENTIAL : CallOrder.PARALLEL);
    }

    StoredFlag flag() {
        return sequential;
    }
}
