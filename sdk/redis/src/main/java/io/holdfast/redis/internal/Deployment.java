package io.holdfast.redis.internal;

import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The connections to a standalone Redis, one behind Sentinel, or a cluster. Implementations are thread-safe. */
interface Deployment extends AutoCloseable {

    /** For requests about the state of a server, which may be down. */
    Duration INSPECTION_TIMEOUT = Duration.ofSeconds(3);

    /** Who decides on a failover, and what it knows about a primary. */
    sealed interface Supervision {
        /** Neither Sentinel nor a cluster. */
        record None() implements Supervision {}

        /** @param replicas how many could be promoted, whether or not they are connected to the primary */
        record Confirmed(int replicas) implements Supervision {}

        /** Sentinel does not list the server as a primary. */
        record Denied() implements Supervision {}

        /** No Sentinel responds. */
        record Unreachable() implements Supervision {}
    }

    record Primary(ServerInfo info, Supervision supervision) {}

    /** Routes each command to the primary of its key. */
    RedisClusterAsyncCommands<String, String> commands();

    /** A separate connection to the primary of a key, for commands that block. */
    RedisClusterAsyncCommands<String, String> blockingCommands(String key);

    /** Follows a failover, and returns the primaries that respond. For one thread at a time. */
    List<Primary> inspect();

    @Override
    void close();

    /** Closes a connection unless it was closed with its client. */
    static void close(@Nullable StatefulConnection<?, ?> connection) {
        if (connection instanceof RedisChannelHandler<?, ?> handler && !handler.isClosed()) {
            connection.close();
        }
    }
}
