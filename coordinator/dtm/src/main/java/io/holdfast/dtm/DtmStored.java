package io.holdfast.dtm;

import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Looks up the transaction that a request refers to. */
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

    static boolean isOfType(String transType, Transaction stored) {
        return DtmTransactionJson.transType(stored).equals(transType);
    }
}
