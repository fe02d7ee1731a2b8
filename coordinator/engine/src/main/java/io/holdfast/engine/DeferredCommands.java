package io.holdfast.engine;

import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.codec.CommandEncoder;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;
import org.jspecify.annotations.Nullable;
/**
 * Responses of participants that start no write of their own, because it would delay the next request. They join the next entry, which
 * precedes every timer. The dispatcher adds them, and the log agent removes them.
 */
final class DeferredCommands {

    private static final long MAX_DELAY_NANOS = 2_000_000;

    private final Clock clock;
    private final Queue<Deferred> queue = new MpscUnboundedAtomicArrayQueue<>(1_024);
    private volatile CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    /** A command that a query waits for. */
    private volatile CompletableFuture<?> awaited = last;

    private record Deferred(Pending pending, long dueNanos) {}

    DeferredCommands(Clock clock) {
        this.clock = clock;
    }

    void add(Command command) {
        CompletableFuture<Reply> applied = new CompletableFuture<>();
        last = applied;
        queue.add(new Deferred(new Pending(command, CommandEncoder.encode(command), applied),
                clock.nanos() + MAX_DELAY_NANOS));
    }

    /** Ends the delay. Completes when all commands so far are applied or abandoned. Thread-safe. */
    CompletableFuture<?> expedite() {
        CompletableFuture<?> newest = last;
        awaited = newest;
        return newest;
    }

    @Nullable
    Pending poll() {
        Deferred first = queue.poll();
        return first == null ? null : first.pending;
    }

    /** The time until they need an entry; {@link Long#MAX_VALUE} if there are none. */
    long dueInNanos() {
        Deferred first = queue.peek();
        if (first == null) {
            return Long.MAX_VALUE;
        }
        return awaited.isDone() ? Math.max(0, first.dueNanos - clock.nanos()) : 0;
    }
}
