package io.holdfast.admission.flow;

import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.FairShare;
import io.holdfast.engine.ForwardingCoordinator;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps one tenant's commands and lookups within its {@link FairShare} of the engine's queues, which a few streams could fill. */
final class QueueShares extends ForwardingCoordinator {

    private final FairShare places;
    private final String tenant;

    QueueShares(Coordinator next, FairShare places, String tenant) {
        super(next);
        this.places = places;
        this.tenant = tenant;
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        return queued(() -> next.submit(command));
    }

    @Override
    public CompletableFuture<@Nullable TransactionView> find(String gid) {
        return this.<@Nullable TransactionView>queued(() -> next.find(gid));
    }

    @Override
    public CompletableFuture<@Nullable Transaction> peek(String gid) {
        return this.<@Nullable Transaction>queued(() -> next.peek(gid));
    }

    private <T extends @Nullable Object> CompletableFuture<T> queued(Supplier<CompletableFuture<T>> request) {
        if (!places.tryAcquire(tenant)) {
            return CompletableFuture.failedFuture(
                    new Overloaded("too many requests of tenant " + tenant + " are waiting: try again later"));
        }
        // The caller gets a copy: completing this stage from outside would skip the release.
        return CompletableFuture.completedFuture(request).thenCompose(Supplier::get)
                .whenComplete((result, failure) -> places.release(tenant)).copy();
    }
}
