package io.holdfast.admission.flow;

import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The admitted begins that a query cannot find yet. Refusing a retry of one of them would report that a transaction does not exist just
 * before it runs. Thread-safe.
 */
final class PendingBegins {

    private static final CompletableFuture<?> NONE = CompletableFuture.allOf();

    private final Map<String, CompletableFuture<?>> byGid = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<?>> byBusinessKey = new ConcurrentHashMap<>();

    void add(Command.Begin begin, CompletableFuture<?> reply) {
        var unused = byGid.putIfAbsent(begin.gid(), reply);
        if (!begin.attributes().businessKey().isEmpty()) {
            var unusedByKey = byBusinessKey.putIfAbsent(begin.attributes().businessKey(), reply);
        }
    }

    void remove(Command.Begin begin, CompletableFuture<?> reply) {
        byGid.remove(begin.gid(), reply);
        byBusinessKey.remove(begin.attributes().businessKey(), reply);
    }

    /** Records a begin before it is submitted, so that a concurrent retry cannot miss it. */
    CompletableFuture<Reply> track(Command.Begin begin, Function<Command.Begin, CompletableFuture<Reply>> submit) {
        CompletableFuture<Command.Begin> recorded = new CompletableFuture<>();
        CompletableFuture<Reply> reply = recorded.thenCompose(submit);
        add(begin, reply);
        recorded.complete(begin);
        return reply.whenComplete((done, failure) -> remove(begin, reply)).copy();
    }

    /** Completes when the earlier attempts of this begin have their replies. Fails if the outcome of one is unknown. */
    CompletableFuture<Void> earlierAttempts(Command.Begin begin) {
        return CompletableFuture.allOf(byGid.getOrDefault(begin.gid(), NONE),
                byBusinessKey.getOrDefault(begin.attributes().businessKey(), NONE));
    }
}
