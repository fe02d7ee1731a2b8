package io.holdfast.dtm.store;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.dtm.format.DtmAnswers;
import io.holdfast.dtm.format.DtmResult;
import io.holdfast.engine.Coordinator;
import io.holdfast.protocol.dtm.DtmNamespaces;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A switch that is stored in the log, so that it applies on every node and after a restart. Thread-safe. */
public final class StoredFlag {

    /** Only the leader changes the value, so a cached one is stale only if the leadership has left and returned within this time. */
    private static final long CACHE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private record Cached(CompletableFuture<Boolean> isSet, long readNanos) {}

    private final String key;
    private @Nullable Cached cached;

    StoredFlag(String key) {
        this.key = key;
    }

    public synchronized CompletableFuture<Boolean> isSet(Coordinator coordinator, Executor executor) {
        long now = System.nanoTime();
        if (cached == null || now - cached.readNanos > CACHE_NANOS || cached.isSet.isCompletedExceptionally()) {
            cached = new Cached(version(coordinator).thenApplyAsync(version -> version != 0, executor), now);
        }
        return cached.isSet;
    }

    public CompletableFuture<DtmResult> store(Coordinator coordinator, boolean isSet) {
        return version(coordinator)
                .thenCompose(version -> coordinator
                        .submit(new Command.PutValue(DtmNamespaces.FLAGS, key, isSet ? "true" : "", version)))
                .whenCompleteAsync((reply, failure) -> invalidate())
                .thenCompose(reply -> switch (reply) {
                    case Reply.Value stored -> (stored.now() != null) == isSet
                            ? completedFuture(DtmAnswers.success())
                            : store(coordinator, isSet);
                    case Reply.Refused refused -> completedFuture(DtmAnswers.refused(refused));
                    default -> throw new IllegalStateException("no reply to a value: " + reply);
                });
    }

    private synchronized void invalidate() {
        cached = null;
    }

    /** 0 if there is no value. */
    private CompletableFuture<Long> version(Coordinator coordinator) {
        return DtmStored.value(coordinator, DtmNamespaces.FLAGS, key)
                .thenApply(value -> value == null ? 0 : value.version());
    }
}
