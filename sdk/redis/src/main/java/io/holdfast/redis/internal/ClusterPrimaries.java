package io.holdfast.redis.internal;

import io.lettuce.core.RedisException;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.cluster.models.partitions.ClusterPartitionParser;
import io.lettuce.core.cluster.models.partitions.Partitions;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import io.lettuce.core.codec.StringCodec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A Redis Cluster. It follows a failover whether or not the client has topology refresh enabled. Thread-safe. */
final class ClusterPrimaries implements Deployment {

    private final RedisClusterClient client;
    private final StatefulRedisClusterConnection<String, String> connection;

    ClusterPrimaries(RedisClusterClient client) {
        this.client = client;
        connection = client.connect(StringCodec.UTF8);
    }

    @Override
    public RedisClusterAsyncCommands<String, String> commands() {
        return connection.async();
    }

    @Override
    public RedisClusterAsyncCommands<String, String> blockingCommands(String key) {
        RedisClusterNode node = connection.getPartitions()
                .getMasterBySlot(SlotHash.getSlot(key.getBytes(StandardCharsets.UTF_8)));
        if (node == null) {
            throw new RedisException("no node of the cluster serves the key " + key);
        }
        // Lettuce routes keys over connections by address, so the one by node ID is a separate one.
        return connection.getConnection(node.getNodeId()).async();
    }

    @Override
    public List<Primary> inspect() {
        List<Primary> primaries = new ArrayList<>();
        if (!collect(primaries)) {
            client.refreshPartitions();
            primaries.clear();
            collect(primaries);
        }
        return primaries;
    }

    /** Returns false if the topology of the client may be out of date. */
    private boolean collect(List<Primary> primaries) {
        boolean isCurrent = true;
        for (RedisClusterNode node : List.copyOf(connection.getPartitions().getPartitions())) {
            if (node.getSlots().isEmpty()) {
                continue;
            }
            try {
                StatefulRedisConnection<String, String> server = connection.getConnection(node.getUri().getHost(),
                        node.getUri().getPort());
                if (!server.isOpen()) {
                    isCurrent = false;
                    continue;
                }
                ServerInfo info = new ServerInfo(RedisLink.await(server.async().info(), INSPECTION_TIMEOUT));
                Partitions view = ClusterPartitionParser
                        .parse(RedisLink.await(server.async().clusterNodes(), INSPECTION_TIMEOUT));
                RedisClusterNode self = view.getPartitionByNodeId(node.getNodeId());
                isCurrent &= self != null && self.hasSameSlotsAs(node) && !info.isReplica();
                if (!info.isReplica()) {
                    // Only a majority of the primaries can set the flag FAIL, so an isolated primary keeps counting its replicas.
                    primaries.add(new Primary(info, new Supervision.Confirmed((int) view.stream()
                            .filter(other -> node.getNodeId().equals(other.getSlaveOf())
                                    && !other.is(RedisClusterNode.NodeFlag.FAIL))
                            .count())));
                }
            } catch (RedisException e) {
                isCurrent = false;
            }
        }
        return isCurrent;
    }

    @Override
    public void close() {
        Deployment.close(connection);
    }
}
