package io.holdfast.tests.golang;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.holdfast.components.ChildProcess;
import io.holdfast.components.FreePort;
import io.holdfast.testkit.component.OwnSite;
import io.holdfast.testkit.component.RedisServer;
import io.holdfast.tests.process.ServerProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints the rates of orders with the Go SDK and with dtm's Go client. Every store syncs each write. The program verifies the tables. */
@Tag("nightly")
class GoBenchmarkIT {
    private static final String DTM = System.getProperty("holdfast.dtm", "");

    @Test
    void ordersBesideDtm() throws Exception {
        assumeFalse(DTM.isEmpty(), "no dtm: name it with -Dholdfast.dtm=FILE");
        RedisServer.require();
        try (OwnSite site = OwnSite.create("go-benchmark");
                EmbeddedPostgres postgres = EmbeddedPostgres.builder().setServerConfig("fsync", "on")
                        .setServerConfig("synchronous_commit", "on").start();
                RedisServer redis = RedisServer.start("--appendonly", "yes", "--appendfsync", "always");
                ServerProcess server = ServerProcess.start(site.directory().resolve("data"), FreePort.choose())) {
            String services = Commands.buildServices(site.directory());
            server.awaitListening();

            String results = Commands.run(site.directory(), Map.of("HOLDFAST_SERVER", server.url()), services,
                    "benchmark",
                    "postgres://postgres@127.0.0.1:" + postgres.getPort() + "/postgres?sslmode=disable",
                    startDtm(site, "Redis", Map.of("STORE_DRIVER", "redis", "STORE_HOST", "127.0.0.1", "STORE_PORT",
                            Integer.toString(redis.port()))),
                    startDtm(site, "BoltDB", Map.of("STORE_DRIVER", "boltdb")));

            System.out.println(results);
            assertThat(results.lines().filter(line -> line.startsWith("own row"))).hasSize(4);
        }
    }

    /** Returns the argument that describes it. */
    private static String startDtm(OwnSite site, String store, Map<String, String> settings)
            throws IOException, InterruptedException {
        int httpPort = FreePort.choose();
        int grpcPort = FreePort.choose();
        ProcessBuilder builder = new ProcessBuilder(Path.of(DTM).toAbsolutePath().toString())
                .directory(site.directory().toFile());
        builder.environment().putAll(settings);
        builder.environment()
                .putAll(Map.of("HTTP_PORT", Integer.toString(httpPort), "GRPC_PORT", Integer.toString(grpcPort),
                        "JSON_RPC_PORT", Integer.toString(FreePort.choose()), "LOG_LEVEL", "warn"));
        ChildProcess.start(site, "dtm-" + store, builder)
                .await(() -> new Socket(InetAddress.getLoopbackAddress(), grpcPort).close());
        return "dtm " + store + ",http://127.0.0.1:" + httpPort + "/api/dtmsvr,127.0.0.1:" + grpcPort;
    }
}
