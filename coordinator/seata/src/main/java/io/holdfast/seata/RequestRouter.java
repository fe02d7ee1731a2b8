package io.holdfast.seata;

import io.holdfast.seata.session.Hazard;
import io.holdfast.seata.session.Invocation;
import io.holdfast.seata.translation.AbandonedRequests;
import io.holdfast.seata.translation.Failures;
import io.holdfast.seata.translation.Translator;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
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
    private final Outbox outbox = new Outbox(CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
    private final Set<Hazard> pendingHazards = ConcurrentHashMap.newKeySet();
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
        var unused = CompletableFuture.completedFuture(invocation)
                .thenCompose(each -> atLeader(Cluster.Relay.REQUEST, each::encode, () -> translator.execute(each)))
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

    private CompletableFuture<byte[]> atLeader(Cluster.Relay relay, Supplier<byte[]> body,
            Supplier<CompletableFuture<byte[]>> locally) {
        String leader = cluster.leader();
        if (leader == null) {
            return CompletableFuture.failedFuture(new Cluster.NotSentException("the cluster has no leader"));
        }
        return leader.equals(cluster.self())
                ? locally.get()
                : cluster.send(leader, relay, body.get());
    }

    private byte[] giveUp(Invocation invocation, Throwable cause) {
        String why = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        long now = System.nanoTime();
        if (now - warnedNanos >= WARN_EVERY_NANOS) {
            warnedNanos = now;
            LOG.atWarn().addKeyValue("why", why).log("cannot execute the requests of Seata clients");
        }
        AbandonedRequests.endangeredXid(invocation.request()).ifPresent(xid -> {
            // Only this line remains if the node stops before the outage ends.
            LOG.atError().addKeyValue("gid", xid).addKeyValue("request", invocation.request().type())
                    .log("a Seata request has an unknown outcome: check the business data");
            outbox.offer(2 * invocation.message().encoded().length,
                    () -> atLeader(Cluster.Relay.ABANDONED, invocation::encode, () -> translator.abandon(invocation)));
        });
        return Failures.of(invocation, why);
    }

    void reportLateRollback(CompletedRollback rollback) {
        if (!outbox.offer(2 * rollback.xid().length(), () -> atLeader(Cluster.Relay.LATE_ROLLBACK, rollback::encode,
                () -> translator.reviewRollback(rollback.xid(), rollback.branchId())))) {
            LOG.atError().addKeyValue("gid", rollback.xid())
                    .log("cannot review a late rollback: if its transaction was settled, check the business data");
        }
    }

    /** Connections repeat their hazards, which must not fill the outbox during an outage. */
    void report(Hazard hazard) {
        if (pendingHazards.add(hazard) && !outbox.offer(2 * hazard.resourceId().length(), () -> deliver(hazard))) {
            pendingHazards.remove(hazard);
            LOG.atError().addKeyValue("hazard", hazard).log("cannot record the unsafe setup of a Seata client");
        }
    }

    private CompletableFuture<byte[]> deliver(Hazard hazard) {
        return atLeader(Cluster.Relay.HAZARD, hazard::encode, () -> translator.review(hazard)).thenApply(body -> {
            pendingHazards.remove(hazard);
            return body;
        });
    }
}
