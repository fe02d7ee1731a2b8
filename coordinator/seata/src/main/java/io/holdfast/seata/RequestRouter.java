package io.holdfast.seata;

import io.holdfast.seata.session.Invocation;
import io.holdfast.seata.translation.Failures;
import io.holdfast.seata.translation.Translator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings a request to the leader, and repeats it across an election, because the client would not. Thread-safe. */
final class RequestRouter {

    private static final Logger LOG = LoggerFactory.getLogger(RequestRouter.class);
    /** Below the 15 seconds after which a resource manager gives up. */
    private static final long RETRY_FOR_NANOS = TimeUnit.SECONDS.toNanos(12);
    private static final long WARN_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Executor SOON = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS);

    private final Cluster cluster;
    private final Translator translator;
    private volatile long warnedNanos = System.nanoTime() - WARN_EVERY_NANOS;

    RequestRouter(Cluster cluster, Translator translator) {
        this.cluster = cluster;
        this.translator = translator;
    }

    /** Returns the body of the response, and never fails. */
    CompletableFuture<byte[]> route(Invocation invocation) {
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        attempt(invocation, System.nanoTime(), response);
        return response;
    }

    private void attempt(Invocation invocation, long startNanos, CompletableFuture<byte[]> response) {
        var unused = CompletableFuture.completedFuture(invocation).thenCompose(this::atLeader)
                .whenComplete((body, failure) -> {
                    if (failure == null) {
                        response.complete(body);
                    } else if (System.nanoTime() - startNanos < RETRY_FOR_NANOS) {
                        SOON.execute(() -> attempt(invocation, startNanos, response));
                    } else {
                        response.complete(giveUp(invocation, Objects.requireNonNullElse(failure.getCause(), failure)));
                    }
                });
    }

    private CompletableFuture<byte[]> atLeader(Invocation invocation) {
        String leader = cluster.leader();
        if (leader == null) {
            return CompletableFuture.failedFuture(new Cluster.NotSentException("the cluster has no leader"));
        }
        return leader.equals(cluster.self())
                ? translator.execute(invocation)
                : cluster.send(leader, Cluster.Relay.REQUEST, invocation.encode());
    }

    private byte[] giveUp(Invocation invocation, Throwable cause) {
        String why = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        long now = System.nanoTime();
        if (now - warnedNanos >= WARN_EVERY_NANOS) {
            warnedNanos = now;
            LOG.atWarn().addKeyValue("why", why).log("cannot execute the requests of Seata clients");
        }
        return Failures.of(invocation, why);
    }
}
