package io.holdfast.redis.internal;

import io.lettuce.core.RedisFuture;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The replicas of one primary. Any of them may be promoted, so a write counts only when all of them have it. That includes a replica
 * that has disconnected and is not known to be down: it may be the new primary already. Thread-safe.
 */
final class Replicas {

    /** Without Sentinel or a cluster, nobody tells whether a replica is down. It is waited for this long. */
    private static final Duration ABSENCE = Duration.ofSeconds(30);
    /** One WAIT blocks its connection for at most this long, so that a changed topology is noticed. */
    private static final long WAIT_MILLIS = 250;

    private final String replicationId;
    private final AtomicLong startedRounds = new AtomicLong();
    private final ReentrantLock waiting = new ReentrantLock(true);
    private long acknowledgedRound;
    private final CountDownLatch firstConfirmation = new CountDownLatch(1);
    private Deployment.Supervision supervision = new Deployment.Supervision.Denied();
    private int peak;
    private long peakNanos = System.nanoTime();
    private int online;

    Replicas(String replicationId) {
        this.replicationId = replicationId;
    }

    synchronized void update(Deployment.Primary primary) {
        if (!(primary.supervision() instanceof Deployment.Supervision.Unreachable)) {
            supervision = primary.supervision();
        }
        observe(primary.info().onlineReplicas());
        if (isConfirmed()) {
            firstConfirmation.countDown();
        }
    }

    synchronized void observe(int replicas) {
        online = replicas;
        long now = System.nanoTime();
        if (replicas >= peak || now - peakNanos > ABSENCE.toNanos()) {
            peak = replicas;
            peakNanos = now;
        }
    }

    /** Returns whether the server is known to be the primary. Waits only if it has never been. */
    boolean awaitConfirmation(long deadline) throws InterruptedException {
        return firstConfirmation.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS) && isConfirmed();
    }

    private synchronized boolean isConfirmed() {
        return !(supervision instanceof Deployment.Supervision.Denied);
    }

    private synchronized int required() {
        return supervision instanceof Deployment.Supervision.Confirmed confirmed
                ? Math.max(online, confirmed.replicas())
                : peak;
    }

    /**
     * Returns when all replicas have everything that the primary has executed so far. Concurrent callers share one WAIT.
     *
     * @param key      one that the primary serves
     * @param deadline in {@link System#nanoTime}
     */
    void await(Deployment deployment, String key, long deadline) throws InterruptedException {
        if (required() == 0) {
            return;
        }
        long earlierRounds = startedRounds.get();
        while (waiting.tryLock(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            try {
                if (acknowledgedRound > earlierRounds) {
                    return;
                }
                if (deadline - System.nanoTime() <= 0 || !isConfirmed()) {
                    break;
                }
                long round = startedRounds.incrementAndGet();
                if (isAcknowledged(deployment.blockingCommands(key), key, deadline)) {
                    acknowledgedRound = round;
                    return;
                }
            } finally {
                waiting.unlock();
            }
        }
        throw new IllegalStateException("the " + required() + " replica(s) of Redis have not acknowledged the write to "
                + key
                + ", so a failover could lose it. The call can be retried; if it keeps failing, check the replication");
    }

    private boolean isAcknowledged(RedisClusterAsyncCommands<String, String> commands, String key, long deadline) {
        int required = required();
        // After a reconnect, WAIT would cover no write at all. The client ID and the replication ID reveal that.
        RedisFuture<Long> clientBefore = commands.clientId();
        RedisFuture<List<Object>> before = touch(commands, key);
        RedisFuture<Long> acknowledged = commands.waitForReplication(required, WAIT_MILLIS);
        RedisFuture<Long> clientAfter = commands.clientId();
        RedisFuture<String> after = commands.info("replication");
        Duration left = Duration.ofNanos(deadline - System.nanoTime());
        String lastId = new ServerInfo(RedisLink.await(after, left)).get("master_replid");
        if (!Response.of(RedisLink.await(before, left)).replicationId().equals(replicationId)
                || !lastId.isEmpty() && !lastId.equals(replicationId)) {
            throw new IllegalStateException("Redis has failed over before its replicas acknowledged the write to " + key
                    + ". The call can be retried");
        }
        return RedisLink.await(acknowledged, left) >= required
                && RedisLink.await(clientBefore, left).equals(RedisLink.await(clientAfter, left));
    }

    private static RedisFuture<List<Object>> touch(RedisClusterAsyncCommands<String, String> commands, String key) {
        return commands.eval(Script.TOUCH.text(), ScriptOutputType.MULTI, new String[]{key}, Response.ANY_SERVER);
    }
}
