package io.holdfast.ingress.http;

import io.holdfast.auth.Principal;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.ForwardingCoordinator;
import io.holdfast.engine.MemoryBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the payloads that queries have read and not yet turned into responses: a query of a few bytes can read megabytes. A query that finds
 * no room drops what it has read, and reads again when it is its turn. Thread-safe.
 */
public final class PayloadReads {

    private static final int HEAP_PARTS = 16;
    /** The payloads, their text, and the response with its buffer. */
    private static final int COPIES = 4;
    /** The view of a branch, without its payload. */
    private static final int BRANCH_BYTES = 512;
    /** For each tenant, so that its queries do not fill the queue of the threads that all tenants share. */
    private static final int MOST_AT_ONCE = 8;

    private final long shareBytes = Runtime.getRuntime().maxMemory() / HEAP_PARTS;
    private final MemoryBudget budget = new MemoryBudget(shareBytes);
    private final Map<Object, Queue<Waiting>> waiting = new HashMap<>();
    private final Executor readers;

    private record Waiting(long bytes, Consumer<MemoryBudget.Holding> read) {}

    /** @param readers builds large responses, in the order of their tasks */
    public PayloadReads(Executor readers) {
        this.readers = readers;
    }

    /** The same coordinator, with bounded queries. */
    public Coordinator bounded(Coordinator coordinator, Principal principal) {
        Object owner = ClientMemory.ownerOf(principal);
        return new ForwardingCoordinator(coordinator) {

            @Override
            public CompletableFuture<@Nullable TransactionView> find(String gid) {
                CompletableFuture<@Nullable TransactionView> found = new CompletableFuture<>();
                var unused = next.find(gid).whenComplete((view, failure) -> {
                    long bytes = view == null ? 0 : bytesOf(view);
                    if (bytes <= ClientMemory.SMALL_BYTES) {
                        complete(found, view, failure);
                        return;
                    }
                    // At most half of a share, so that another tenant's largest query fits beside it.
                    long weight = Math.clamp(COPIES * bytes, shareBytes / MOST_AT_ONCE, shareBytes / 2);
                    MemoryBudget.Holding holding = budget.open(owner, MemoryBudget.Holder.BUSY);
                    if (admit(owner, holding, new Waiting(weight, turn -> readAgain(next, gid, found, turn)))) {
                        deliver(found, view, null, holding);
                    }
                });
                return found;
            }
        };
    }

    private static long bytesOf(TransactionView view) {
        long bytes = (long) BRANCH_BYTES * view.transaction().branches().size();
        return view.unreadable().isEmpty()
                ? bytes + view.bodies().stream().mapToLong(body -> body.length).sum()
                : bytes;
    }

    /** Returns false if the query has to wait. */
    private synchronized boolean admit(Object owner, MemoryBudget.Holding holding, Waiting query) {
        if (!waiting.containsKey(owner) && holding.resize(query.bytes)) {
            return true;
        }
        waiting.computeIfAbsent(owner, first -> new ArrayDeque<>()).add(query);
        return false;
    }

    private void readAgain(Coordinator coordinator, String gid, CompletableFuture<@Nullable TransactionView> found,
            MemoryBudget.Holding holding) {
        var unused = CompletableFuture.completedFuture(gid).thenCompose(coordinator::find)
                .whenComplete((view, failure) -> deliver(found, view, failure, holding));
    }

    private void deliver(CompletableFuture<@Nullable TransactionView> found, @Nullable TransactionView view,
            @Nullable Throwable failure, MemoryBudget.Holding holding) {
        complete(found, view, failure);
        // Behind the task that builds the response.
        readers.execute(() -> released(holding).forEach(Runnable::run));
    }

    private static void complete(CompletableFuture<@Nullable TransactionView> found, @Nullable TransactionView view,
            @Nullable Throwable failure) {
        if (failure == null) {
            found.complete(view);
        } else {
            found.completeExceptionally(failure);
        }
    }

    /** Returns the reads whose turn has come: those of the tenants with the fewest waiting queries first. */
    private synchronized List<Runnable> released(MemoryBudget.Holding done) {
        done.close();
        List<Runnable> reads = new ArrayList<>();
        waiting.entrySet().stream().sorted(Map.Entry.comparingByValue(Comparator.comparingInt(Queue::size)))
                .forEachOrdered(queued -> {
                    Queue<Waiting> queue = queued.getValue();
                    while (!queue.isEmpty()) {
                        MemoryBudget.Holding holding = budget.open(queued.getKey(), MemoryBudget.Holder.BUSY);
                        if (!holding.resize(queue.element().bytes)) {
                            break;
                        }
                        Waiting query = queue.remove();
                        reads.add(() -> query.read.accept(holding));
                    }
                });
        waiting.values().removeIf(Queue::isEmpty);
        return reads;
    }
}
