package io.holdfast.redis.internal;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisException;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.sentinel.api.StatefulRedisSentinelConnection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** One primary, addressed directly or through Sentinel. Thread-safe. */
final class SinglePrimary implements Deployment {

    private final RedisClient client;
    private final ReentrantLock opening = new ReentrantLock();
    private volatile StatefulRedisConnection<String, String> connection;
    private @Nullable StatefulRedisConnection<String, String> blocking;
    private volatile @Nullable StatefulRedisSentinelConnection<String, String> sentinel;
    private String runId = "";

    SinglePrimary(RedisClient client) {
        this.client = client;
        connection = client.connect(StringCodec.UTF8);
        try {
            // The client does not reveal its address. Without Sentinel this connects to the server itself.
            StatefulRedisSentinelConnection<String, String> candidate = client.connectSentinel(StringCodec.UTF8);
            sentinel = candidate;
            if (!RedisLink.await(candidate.async().info(), RedisLink.PATIENCE).contains("_mode:sentinel")) {
                sentinel = null;
                candidate.close();
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    @Override
    public RedisClusterAsyncCommands<String, String> commands() {
        return connection.async();
    }

    @Override
    public RedisClusterAsyncCommands<String, String> blockingCommands(String key) {
        opening.lock();
        try {
            if (blocking == null) {
                blocking = client.connect(StringCodec.UTF8);
            }
            return blocking.async();
        } finally {
            opening.unlock();
        }
    }

    @Override
    public List<Primary> inspect() {
        Primary primary;
        try {
            primary = describe(connection);
        } catch (RedisCommandTimeoutException e) {
            // A host that has disappeared does not close its connections.
            primary = null;
        }
        if (primary == null || primary.info().isReplica() || primary.supervision() instanceof Supervision.Denied) {
            primary = reconnect(primary == null ? runId : primary.info().get("run_id"));
        }
        ServerInfo info = primary.info();
        if (info.get("cluster_enabled").equals("1")) {
            throw new IllegalStateException("this Redis server belongs to a cluster: use RedisClusterClient"
                    + " instead of RedisClient, or spring.data.redis.cluster.nodes instead of"
                    + " spring.data.redis.host");
        }
        if (!runId.equals(info.get("run_id"))) {
            runId = info.get("run_id");
            closeBlocking();
        }
        return info.isReplica() ? List.of() : List.of(primary);
    }

    /** Resolves the address again, and switches to the new connection if it leads to another server. */
    private Primary reconnect(String previousRunId) {
        StatefulRedisConnection<String, String> opened = client.connect(StringCodec.UTF8);
        StatefulRedisConnection<String, String> unused = opened;
        try {
            Primary primary = describe(opened);
            if (!primary.info().get("run_id").equals(previousRunId) || !connection.isOpen()) {
                unused = connection;
                connection = opened;
            }
            return primary;
        } finally {
            unused.close();
        }
    }

    private Primary describe(StatefulRedisConnection<String, String> server) {
        ServerInfo info = new ServerInfo(RedisLink.await(server.async().info(), INSPECTION_TIMEOUT));
        return new Primary(info, supervision(info.get("run_id")));
    }

    private Supervision supervision(String serverRunId) {
        StatefulRedisSentinelConnection<String, String> current = sentinel;
        if (current == null) {
            return new Supervision.None();
        }
        try {
            if (!current.isOpen()) {
                // A connection stays with the Sentinel that it has reached first.
                StatefulRedisSentinelConnection<String, String> opened = client.connectSentinel(StringCodec.UTF8);
                Deployment.close(current);
                current = opened;
                sentinel = opened;
            }
            for (Map<String, String> primary : RedisLink.await(current.async().masters(), INSPECTION_TIMEOUT)) {
                if (serverRunId.equals(primary.get("runid"))) {
                    return new Supervision.Confirmed((int) RedisLink
                            .await(current.async().replicas(primary.get("name")), INSPECTION_TIMEOUT).stream()
                            .filter(SinglePrimary::isPromotable).count());
                }
            }
            return new Supervision.Denied();
        } catch (RedisException e) {
            Deployment.close(current);
            return new Supervision.Unreachable();
        }
    }

    /** Sentinel does not promote a replica that is down, or that has never responded. */
    private static boolean isPromotable(Map<String, String> replica) {
        return !replica.getOrDefault("flags", "").contains("s_down") && !replica.getOrDefault("runid", "").isEmpty();
    }

    private void closeBlocking() {
        opening.lock();
        try {
            Deployment.close(blocking);
            blocking = null;
        } finally {
            opening.unlock();
        }
    }

    @Override
    public void close() {
        closeBlocking();
        Deployment.close(sentinel);
        Deployment.close(connection);
    }
}
