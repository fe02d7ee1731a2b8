package io.holdfast.dtm;

import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.Coordinator;
import io.holdfast.protocol.dtm.DtmNamespaces;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A switch that is stored in the log, so that it applies on every node and after a restart. Thread-safe. */
final class StoredFlag {

    static final String NAMESPACE = DtmNamespaces.FLAGS;
    /** Only the leader changes the value, so a cached one is stale only if the leadership has left and returned within this time. */
    private static final long CACHE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private record Cached(CompletableFuture<Boolean> isSet, long readNanos) {}

    private final String key;
    private @Nullable Cached cached;

    StoredFlag(String key) {
        this.key = key;
    }

    synchronized CompletableFuture<Boolean> isSet(Coordinator coordinator, Executor executor) {
        long now = System.nanoTime();
        if (cached == null || now - cached.readNanos > CACHE_NANOS || cached.isSet.isCompletedExceptionally()) {
            cached = new Cached(version(coordinator).thenApplyAsync(version -> version != 0, executor), now);
        }
        return cached.isSet;
    }

    CompletableFuture<DtmResult> store(Coordinator coordinator, boolean isSet) {
        return version(coordinator)
                .thenCompose(version -> coordinator
                        .submit(new Command.PutValue(NAMESPACE, key, isSet ? "true" : "", version)))
                .whenCompleteAsync((reply, failure) -> invalidate())
                .thenCompose(reply -> switch (reply) {
                    case Reply.Value stored -> (stored.now() != null) == isSet
                            ? CompletableFuture.completedFuture(DtmAnswers.success())
                            : store(coordinator, isSet);
                    case Reply.Refused refused -> CompletableFuture.completedFuture(DtmAnswers.refused(refused));
                    default -> throw new IllegalStateException("no reply to a value: " + reply);
                });
    }

    private synchronized void invalidate() {
        cached = null;
    }

    /** 0 if there is no value. */
    private CompletableFuture<Long> version(Coordinator coordinator) {
        return coordinator.values(NAMESPACE, key, 1)
                .thenApply(found -> found.isEmpty() || !found.getFirst().key().equals(key)
                        ? 0
                        : found.getFirst().version());
    }
}
