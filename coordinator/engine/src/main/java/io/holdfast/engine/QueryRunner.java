package io.holdfast.engine;

import io.holdfast.core.Core;
import io.holdfast.engine.Coordinator.EngineUnavailable;
import io.holdfast.engine.Coordinator.Overloaded;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Runs queries on the thread of the core agent, and fails them if too many wait or the engine has stopped. Thread-safe. */
final class QueryRunner {

    private final Queries queries;
    private final LogAgent logAgent;
    private final CoreAgent coreAgent;
    private final BooleanSupplier stopped;

    QueryRunner(Queries queries, LogAgent logAgent, CoreAgent coreAgent, BooleanSupplier stopped) {
        this.queries = queries;
        this.logAgent = logAgent;
        this.coreAgent = coreAgent;
        this.stopped = stopped;
    }

    /** Queries the state. A node that is deposed meanwhile does not answer. */
    void ask(CompletableFuture<?> answer, Runnable query) {
        // A caller that was told of a delivery must not read an earlier state.
        logAgent.afterDeferred(() -> settle(answer, queries.offer(unlessStopped(answer, query), answer)));
    }

    /** As {@link #ask}, for a query that needs only the core. */
    <T> CompletableFuture<T> read(Function<Core, T> query) {
        CompletableFuture<T> result = new CompletableFuture<>();
        ask(result, () -> result.complete(query.apply(coreAgent.core())));
        return result;
    }

    /** Runs a task whether or not this node leads. */
    void run(CompletableFuture<?> answer, Runnable task) {
        settle(answer, coreAgent.run(unlessStopped(answer, task)));
    }

    private Runnable unlessStopped(CompletableFuture<?> answer, Runnable action) {
        return () -> {
            if (stopped.getAsBoolean()) {
                answer.completeExceptionally(new EngineUnavailable("the engine has stopped"));
            } else {
                action.run();
            }
        };
    }

    private void settle(CompletableFuture<?> answer, boolean taken) {
        if (!taken) {
            answer.completeExceptionally(new Overloaded("too many queries are waiting: try again later"));
        } else if (stopped.getAsBoolean()) {
            // The agent may have emptied its queue for the last time before the query was added.
            answer.completeExceptionally(new EngineUnavailable("the engine has stopped"));
        }
    }
}
