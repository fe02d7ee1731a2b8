package io.holdfast.server.dtm;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The type of the transaction that a request is for. The core runs TCC, XA, messages and workflows alike, so it would accept the submit of a
 * TCC for a workflow. The type never changes: what is found here is still true when the command arrives.
 */
final class DtmStored {

    private DtmStored() {
    }

    /** Without its payloads, which would have to be read from the disk. */
    static CompletableFuture<@Nullable Transaction> find(Coordinator coordinator, String gid) {
        AtomicReference<@Nullable Transaction> seen = new AtomicReference<>();
        return coordinator.watch(gid, seen::set).thenApply(watch -> {
            if (watch != null) {
                watch.end();
            }
            return seen.get();
        });
    }

    /**
     * Continues if the transaction has the type of the request.
     *
     * @param refusal for a transaction of another type, or null for an unknown gid
     */
    static CompletableFuture<AggregatedHttpResponse> ifOfType(String transType, DtmRequest request, String gid,
            Function<@Nullable Transaction, AggregatedHttpResponse> refusal,
            Supplier<CompletableFuture<AggregatedHttpResponse>> next) {
        return find(request.coordinator(), gid).thenCompose(stored -> stored != null && isOfType(transType, stored)
                ? next.get()
                : CompletableFuture.completedFuture(refusal.apply(stored)));
    }

    static boolean isOfType(String transType, Transaction stored) {
        return DtmTransactionJson.transType(stored).equals(transType);
    }
}
