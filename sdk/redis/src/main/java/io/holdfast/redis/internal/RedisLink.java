package io.holdfast.redis.internal;

import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.LettuceFutures;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisNoScriptException;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs scripts in Redis. It connects at the first use, and from then on inspects the servers every second to follow failovers.
 * Thread-safe; the methods block.
 */
public final class RedisLink implements AutoCloseable {

    /** For what does not belong to a call of a branch. */
    static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(RedisLink.class);
    private static final long INSPECTION_PERIOD_MILLIS = 1_000;
    /** More than a cluster has primaries. */
    private static final int MAX_PRIMARIES = 2_000;

    /** Is told the replication IDs of the primaries. */
    public interface Listener {
        void inspected(Set<String> replicationIds) throws Exception;
    }

    private final AbstractRedisClient client;
    private final boolean hasLog;
    private final ReentrantLock inspecting = new ReentrantLock();
    private final Map<String, Replicas> replicas = new ConcurrentHashMap<>();
    private final ScheduledExecutorService inspector = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "holdfast-redis-inspector");
        thread.setDaemon(true);
        return thread;
    });
    private volatile @Nullable Deployment deployment;
    private volatile @Nullable Listener listener;
    private volatile @Nullable String evictionPolicy;
    private volatile String accepted = Response.ANY_SERVER;

    /**
     * @param hasLog if false, every script waits for the replicas
     * @throws IllegalArgumentException if it is another client than those of Lettuce
     */
    public RedisLink(AbstractRedisClient client, boolean hasLog) {
        if (!(client instanceof RedisClient) && !(client instanceof RedisClusterClient)) {
            throw new IllegalArgumentException(
                    client.getClass().getName() + " is not allowed; allowed: RedisClient and RedisClusterClient");
        }
        this.client = client;
        this.hasLog = hasLog;
    }

    public void afterInspection(Listener next) {
        listener = next;
    }

    void acceptAnyServer() {
        accepted = Response.ANY_SERVER;
    }

    /** From now on, a script on another server changes nothing and throws {@link RestoreRequiredException}. */
    void acceptOnly(Set<String> replicationIds) {
        accepted = replicationIds.stream().map(id -> "<" + id + ">").collect(Collectors.joining());
    }

    /** @throws IllegalStateException if Redis is configured to delete keys */
    RedisClusterAsyncCommands<String, String> commands() {
        Deployment connected = deployment();
        if (evictionPolicy != null) {
            // It may have been corrected since the last inspection.
            inspect(connected);
        }
        String policy = evictionPolicy;
        if (policy != null) {
            throw new IllegalStateException("Redis may evict reservations or branch records when its memory is"
                    + " full: maxmemory-policy is " + policy + ". Set it to noeviction");
        }
        return connected.commands();
    }

    /** The effective policy at the last inspection; empty until a primary has been inspected. */
    public Optional<String> evictionPolicy() {
        return deployment == null || replicas.isEmpty()
                ? Optional.empty()
                : Optional.of(Objects.requireNonNullElse(evictionPolicy, "noeviction"));
    }

    private Deployment deployment() {
        Deployment known = deployment;
        if (known != null) {
            return known;
        }
        inspecting.lock();
        try {
            known = deployment;
            return known == null ? connect() : known;
        } finally {
            inspecting.unlock();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The task catches its exceptions, and ends with its executor.
    private Deployment connect() {
        if (inspector.isShutdown()) {
            throw new IllegalStateException("this RedisFence is closed");
        }
        if (!client.getOptions().isAutoReconnect()) {
            throw new IllegalStateException("the Redis client must reconnect automatically: remove"
                    + " autoReconnect(false) from its ClientOptions");
        }
        Deployment opened = client instanceof RedisClusterClient cluster
                ? new ClusterPrimaries(cluster)
                : new SinglePrimary((RedisClient) client);
        try {
            if (inspect(opened).stream().anyMatch(primary -> primary.info().get("aof_enabled").equals("0"))
                    && !hasLog) {
                LOG.atWarn().log("Redis loses acknowledged changes when it restarts: set appendonly yes and"
                        + " appendfsync always, or give the fence a log (holdfast.redis.log)");
            }
        } catch (RuntimeException e) {
            opened.close();
            throw e;
        }
        deployment = opened;
        inspector.scheduleWithFixedDelay(this::inspectInBackground, INSPECTION_PERIOD_MILLIS, INSPECTION_PERIOD_MILLIS,
                TimeUnit.MILLISECONDS);
        return opened;
    }

    private void inspectInBackground() {
        try {
            Set<String> replicationIds = inspect();
            Listener current = listener;
            if (current != null) {
                current.inspected(replicationIds);
            }
        } catch (Exception e) {
            // Calls report the same problem to their callers.
            LOG.atDebug().setCause(e).log("cannot inspect Redis");
        }
    }

    /** Follows a failover, and returns the replication IDs of the primaries that respond. */
    Set<String> inspect() {
        return inspect(deployment()).stream().map(primary -> primary.info().replicationId())
                .collect(Collectors.toSet());
    }

    private List<Deployment.Primary> inspect(Deployment connected) {
        inspecting.lock();
        try {
            if (inspector.isShutdown()) {
                throw new IllegalStateException("this RedisFence is closed");
            }
            List<Deployment.Primary> primaries = connected.inspect();
            if (replicas.size() > MAX_PRIMARIES) {
                replicas.keySet().retainAll(primaries.stream().map(primary -> primary.info().replicationId()).toList());
            }
            String policy = null;
            for (Deployment.Primary primary : primaries) {
                replicas.compute(primary.info().replicationId(), (id, known) -> {
                    Replicas updated = known == null ? new Replicas(id) : known;
                    updated.update(primary);
                    return updated;
                });
                policy = policy == null ? primary.info().evictionPolicy() : policy;
            }
            evictionPolicy = policy;
            return primaries;
        } finally {
            inspecting.unlock();
        }
    }

    /**
     * Runs a script. Its first key says where in a cluster. Without a log it also waits for the replicas if the script has changed nothing,
     * because the result may rest on an earlier write that they lack.
     */
    List<Object> run(Script script, List<String> keys, List<String> arguments, Duration timeout) throws Exception {
        RedisClusterAsyncCommands<String, String> commands = commands();
        long deadline = System.nanoTime() + timeout.toNanos();
        Response response;
        try {
            response = Response.of(await(commands.evalsha(script.digest(), ScriptOutputType.MULTI,
                    keys.toArray(String[]::new), guarded(arguments)), timeout));
        } catch (RedisNoScriptException e) {
            response = Response.of(await(send(script, keys, arguments), timeout));
        }
        if (!hasLog) {
            Replicas ofServer = confirmedPrimary(response.replicationId(), deadline);
            ofServer.observe(response.replicas());
            ofServer.await(deployment(), keys.get(0), deadline);
        }
        return response.result();
    }

    private Replicas confirmedPrimary(String replicationId, long deadline) throws InterruptedException {
        Replicas known = replicas.get(replicationId);
        if (known == null) {
            inspect();
            known = replicas.get(replicationId);
        }
        // Sentinel needs a moment to recognize a server that has just started; the inspector keeps asking it.
        if (known == null || !known.awaitConfirmation(deadline)) {
            throw new IllegalStateException("the Redis server that took the write is not known to be the primary, so"
                    + " the write could be lost. The call can be retried; if it keeps failing, check Sentinel");
        }
        return known;
    }

    /** Sends a script with its text, so that it runs on a server that has never seen it. The result is for {@link Response#of}. */
    RedisFuture<List<Object>> send(Script script, List<String> keys, List<String> arguments) {
        return commands().eval(script.text(), ScriptOutputType.MULTI, keys.toArray(String[]::new), guarded(arguments));
    }

    private String[] guarded(List<String> arguments) {
        return Stream.concat(Stream.of(accepted), arguments.stream()).toArray(String[]::new);
    }

    /** Reads from the primary: the default of a Lettuce connection. */
    @Nullable
    String get(String key, Duration timeout) {
        return await(commands().get(key), timeout);
    }

    static <T> T await(RedisFuture<T> answer, Duration timeout) {
        // Lettuce takes 0 for no limit.
        return LettuceFutures.awaitOrCancel(answer, Math.max(1, timeout.toNanos()), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        inspector.shutdownNow();
        inspecting.lock();
        try {
            Deployment open = deployment;
            if (open != null) {
                open.close();
            }
        } finally {
            inspecting.unlock();
        }
        try {
            // A restore in the background must not write to the log after that is closed.
            inspector.awaitTermination(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
