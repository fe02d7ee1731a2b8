package io.holdfast.redis;

import static io.holdfast.api.Operation.ACTION;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.internal.link.Answer;
import io.holdfast.components.FreePort;
import io.holdfast.redis.Shelf.Wish;
import io.holdfast.testkit.component.RedisServer;
import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.RedisClient;
import io.lettuce.core.cluster.RedisClusterClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What was acknowledged survives a failover, and the fence continues on the new primary. */
class RedisFailoverIT {
    private static final Wish TEN = new Wish("tea", 10);

    @TempDir
    private Path log;
    private final List<AutoCloseable> resources = new ArrayList<>();

    @BeforeEach
    void require() {
        RedisServer.require();
    }

    @AfterEach
    void close() throws Exception {
        Collections.reverse(resources);
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        resources.add(resource);
        return resource;
    }

    private RedisServer primary() throws Exception {
        return closedLater(RedisServer.start("--repl-diskless-sync-delay", "0"));
    }

    private RedisServer replicaOf(RedisServer primary) throws Exception {
        RedisServer replica = primary();
        replica.command("REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
        Eventually.holds("the replica is online", () -> primary.command("INFO").contains("state=online"));
        return replica;
    }

    private Shelf shelf(AbstractRedisClient client, boolean hasLog) {
        resources.add(client::shutdown);
        RedisFence fence = closedLater(new RedisFence(client, hasLog ? log : null));
        fence.load("tea", 100, 1);
        return closedLater(Shelf.of(fence));
    }

    private static void pay(Shelf shelf, String gid) throws Exception {
        Eventually.holds(gid + " is paid", () -> shelf.deliver(gid, ACTION, TEN) instanceof Answer.Done);
    }

    private static String free(RedisServer server) throws Exception {
        return server.command("HGET", "holdfast:{tea}", "free");
    }

    private static void awaitPromotion(RedisServer replica) throws Exception {
        Eventually.holds("the replica is promoted", () -> replica.command("ROLE").startsWith("master"));
    }

    @Test
    void withoutALogNothingIsDoneThatTheReplicaLacks() throws Exception {
        RedisServer primary = primary();
        RedisServer replica = replicaOf(primary);
        Shelf shelf = shelf(RedisClient.create("redis://127.0.0.1:" + primary.port()), false);
        pay(shelf, "first");
        assertThat(free(replica)).isEqualTo("90");

        replica.command("REPLICAOF", "NO", "ONE");
        for (String gid : List.of("second", "first")) {
            assertThat(shelf.deliver(gid, "01", ACTION, TEN, Duration.ofMillis(400))).isInstanceOf(Answer.Failed.class);
        }
        replica.command("REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
        pay(shelf, "second");
        assertThat(free(replica)).isEqualTo("80");
    }

    @Tag("nightly")
    @ParameterizedTest
    @CsvSource({"false, true", "false, false", "true, true", "true, false"})
    void sentinelFailsOver(boolean hasLog, boolean isPlanned) throws Exception {
        RedisServer primary = primary();
        RedisServer replica = replicaOf(primary);
        RedisServer sentinel = closedLater(RedisServer.start("--sentinel"));
        sentinel.command("SENTINEL", "MONITOR", "shop", "127.0.0.1", Integer.toString(primary.port()), "1");
        sentinel.command("SENTINEL", "SET", "shop", "down-after-milliseconds", "3000");
        Eventually.holds("Sentinel knows the replica",
                () -> sentinel.command("SENTINEL", "REPLICAS", "shop").contains("master-link-status\nok"));
        Shelf shelf = shelf(RedisClient.create("redis-sentinel://127.0.0.1:" + sentinel.port() + "#shop"), hasLog);
        pay(shelf, "before");

        if (isPlanned) {
            sentinel.command("SENTINEL", "FAILOVER", "shop");
        } else {
            primary.close();
        }
        awaitPromotion(replica);
        pay(shelf, "after");
        Eventually.holds("the new primary has both payments", () -> free(replica).equals("80"));
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClusterFailsOverWithoutTopologyRefreshInTheClient(boolean hasLog) throws Exception {
        List<RedisServer> nodes = new ArrayList<>();
        String firstBus = Integer.toString(FreePort.choose());
        for (int i = 0; i < 4; i++) {
            RedisServer node = closedLater(RedisServer.start("--cluster-enabled", "yes", "--cluster-port",
                    i == 0 ? firstBus : Integer.toString(FreePort.choose()), "--cluster-node-timeout", "3000",
                    "--repl-diskless-sync-delay", "0"));
            nodes.add(node);
            // The first node has all slots but two, and with them the account.
            if (i < 3) {
                node.command("CLUSTER", "ADDSLOTSRANGE", i == 0 ? "2" : Integer.toString(i - 1),
                        i == 0 ? "16383" : Integer.toString(i - 1));
            }
            node.command("CLUSTER", "MEET", "127.0.0.1", Integer.toString(nodes.get(0).port()), firstBus);
        }
        RedisServer replica = nodes.get(3);
        String primaryId = nodes.get(0).command("CLUSTER", "MYID");
        Eventually.holds("the nodes have met", () -> replica.command("CLUSTER", "NODES").contains(primaryId));
        replica.command("CLUSTER", "REPLICATE", primaryId);
        Eventually.holds("the replica is online", () -> nodes.get(0).command("INFO").contains("state=online"));
        for (RedisServer node : nodes) {
            Eventually.holds("the cluster is up", () -> node.command("CLUSTER", "INFO").contains("state:ok")
                    && node.command("CLUSTER", "NODES").contains("slave"));
        }
        Shelf shelf = shelf(RedisClusterClient.create("redis://127.0.0.1:" + nodes.get(1).port()), hasLog);
        pay(shelf, "before");

        nodes.get(0).close();
        awaitPromotion(replica);
        pay(shelf, "after");
        assertThat(free(replica)).isEqualTo("80");
    }
}
