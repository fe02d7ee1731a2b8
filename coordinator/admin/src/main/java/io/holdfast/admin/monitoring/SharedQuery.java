package io.holdfast.admin.monitoring;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets callers share the result of a query that is running or has just succeeded, so that its cost does not grow with them. Thread-safe. */
final class SharedQuery {

    private final Supplier<CompletableFuture<ObjectNode>> query;
    private final long maxAgeNanos;
    private @Nullable CompletableFuture<ObjectNode> last;
    private long startedAtNanos;

    SharedQuery(Duration maxAge, Supplier<CompletableFuture<ObjectNode>> query) {
        this.maxAgeNanos = maxAge.toNanos();
        this.query = query;
    }

    /** Each caller gets its own copy. */
    synchronized CompletableFuture<ObjectNode> get() {
        long now = System.nanoTime();
        if (last == null || last.isCompletedExceptionally() || last.isDone() && now - startedAtNanos >= maxAgeNanos) {
            last = query.get();
            startedAtNanos = now;
        }
        return last.thenApplyAsync(ObjectNode::deepCopy);
    }
}
