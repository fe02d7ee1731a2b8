package io.holdfast.admission.flow;

import io.holdfast.admission.step.AdmissionStep;
import io.holdfast.admission.step.Chain;
import io.holdfast.auth.Principal;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.Overloaded;
import io.holdfast.engine.EngineOptions;
import io.holdfast.engine.FairShare;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps each tenant's commands and queries within its {@link FairShare} of the engine's queues, which a few streams could fill. */
public final class QueueShares implements AdmissionStep {

    private final FairShare places = new FairShare(EngineOptions.DEFAULT.maxWaiting());
    private final SearchTime searchTime;

    public QueueShares(FlowClock clock) {
        this.searchTime = new SearchTime(clock);
    }

    @Override
    public CompletableFuture<Reply> admit(Command command, Chain chain) {
        String tenant = chain.caller().tenant();
        return tenant == null ? chain.proceed(command) : queued(tenant, () -> chain.proceed(command));
    }

    /** Counts the queries of a caller for its tenant. */
    public Coordinator viewFor(Coordinator next, Principal caller) {
        return new MeteredView(next, this, searchTime,
                Objects.requireNonNullElse(caller.tenant(), FairShare.NO_TENANT));
    }

    <T extends @Nullable Object> CompletableFuture<T> queued(String tenant, Supplier<CompletableFuture<T>> request) {
        if (!places.tryAcquire(tenant)) {
            return CompletableFuture.failedFuture(
                    new Overloaded("too many requests of tenant " + tenant + " are waiting: try again later"));
        }
        // The caller gets a copy: completing this stage from outside would skip the release.
        return CompletableFuture.completedFuture(request).thenCompose(Supplier::get)
                .whenComplete((result, failure) -> places.release(tenant)).copy();
    }
}
