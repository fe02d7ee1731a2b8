package io.holdfast.admission.flow;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.core.Command;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Recognizes a repeated begin by its gid or business key. Refusing one would report that its transaction does not exist. */
record KnownBegins(Coordinator coordinator, PendingBegins pending) {
    /** Waits for earlier attempts first. */
    CompletableFuture<Boolean> isKnown(Command.Begin begin) {
        return pending.earlierAttempts(begin).thenCompose(replied -> isStored(begin));
    }

    CompletableFuture<Boolean> isStored(Command.Begin begin) {
        return coordinator.find(begin.gid()).thenCompose(
                view -> view != null ? completedFuture(true) : isKnownKey(begin.attributes().businessKey()));
    }

    private CompletableFuture<Boolean> isKnownKey(String businessKey) {
        return businessKey.isEmpty()
                ? completedFuture(false)
                : coordinator.list(new ListQuery(List.of(), null, businessKey, 0, 0, "", 1))
                        .thenApply(page -> !page.transactions().isEmpty());
    }
}
