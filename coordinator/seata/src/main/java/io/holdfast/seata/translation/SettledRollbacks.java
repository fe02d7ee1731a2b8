package io.holdfast.seata.translation;

import io.holdfast.api.State;
import io.holdfast.core.Branch;
import io.holdfast.core.Payload;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Detects an AT rollback that has completed after an operator has settled its transaction, and thus without its row locks. Thread-safe. */
final class SettledRollbacks {

    private final Coordinator engine;
    private final Incident.Recorder incidents;

    SettledRollbacks(Coordinator engine, Incident.Recorder incidents) {
        this.engine = engine;
        this.incidents = incidents;
    }

    CompletableFuture<?> review(String xid, String branchId) {
        return lookUp(xid).thenCompose(transaction -> {
            Branch branch = transaction != null && transaction.state() == State.SETTLED_BY_HAND
                    ? transaction.branch(branchId)
                    : null;
            Resource resource = branch == null ? null : branch.resource();
            return resource != null && resource.type() == ResourceType.AT
                    ? incidents.record(Incident.SETTLED_ROLLBACK, xid, branchId, resource.client(), Payload.EMPTY)
                    : CompletableFuture.completedFuture(xid);
        });
    }

    /** Most responses concern a transaction in memory, which needs no query of other nodes. */
    private CompletableFuture<@Nullable Transaction> lookUp(String xid) {
        return engine.peek(xid).<@Nullable Transaction>thenCompose(inMemory -> inMemory != null
                ? CompletableFuture.<@Nullable Transaction>completedFuture(inMemory)
                : engine.find(xid).<@Nullable Transaction>thenApply(view -> view == null ? null : view.transaction()));
    }
}
