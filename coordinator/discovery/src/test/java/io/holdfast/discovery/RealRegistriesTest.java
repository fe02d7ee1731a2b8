package io.holdfast.discovery;

import static io.holdfast.discovery.Conditions.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.api.internal.ServiceAddress;
import io.holdfast.components.EtcdServer;
import io.holdfast.components.FreePort;
import io.holdfast.testkit.component.Components;
import io.holdfast.testkit.component.OwnSite;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs against etcd and, with {@code -Dholdfast.rnacos=FILE}, against r-nacos. */
@Tag("slow")
@Tag("extended")
class RealRegistriesTest {

    private static final String SELF = "127.0.0.1:7";
    private static final int NACOS_GRPC_OFFSET = 1_000;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            go-zero | etcd:///      | stock                | 127.0.0.1:%d
            kratos  | discovery:/// | /microservices/stock | {"name":"stock","endpoints":["http://127.0.0.1:9","grpc://127.0.0.1:%d?isSecure=false"]}
            """)
    void etcdEntriesAreResolvedRestoredAndRemoved(String driver, String scheme, String key, String value)
            throws Exception {
        Components.require(EtcdServer.programs());
        try (OwnSite site = OwnSite.create("discovery")) {
            EtcdServer etcd = EtcdServer.start(site);
            etcd.put(key + "/1", value.formatted(1));
            etcd.put(key + "/2", "not an instance");
            etcd.put(key + "2/1", value.formatted(2));
            DiscoveryConfig config = DiscoveryConfig.parse(driver, etcd.address() + "/dtm", SELF);
            try (Discovery discovery = new Discovery(config); Discovery client = new Discovery(config)) {
                discovery.register(() -> true);
                awaitInstances(discovery, scheme + "stock/a.B/C", "127.0.0.1:1");
                awaitInstances(discovery, scheme + "dtm/a.B/C", SELF);
                await("an exclusive name", () -> discovery.nameUse() == NameUse.EXCLUSIVE);
                etcd.put(key.replace("stock", "dtm") + "/7587", value.replace("stock", "dtm").formatted(3));
                await("a shared name", () -> discovery.nameUse() == NameUse.SHARED);
                etcd.stop();
                etcd.forget();
                etcd.start();
                awaitInstances(client, scheme + "dtm/a.B/C", SELF);
                discovery.deregister();
                awaitInstances(client, scheme + "dtm/a.B/C");
            }
        }
    }

    @Test
    void nacosEntryIsResolvedRestoredAndRemoved(@TempDir Path directory) throws Exception {
        String program = System.getProperty("holdfast.rnacos", "");
        assumeTrue(!program.isEmpty(), "requires an r-nacos executable: set -Dholdfast.rnacos=FILE");
        int port = freeNacosPort();
        DiscoveryConfig config = DiscoveryConfig.parse("spring-cloud",
                "nacos://user:s3cret@127.0.0.1:" + port + "/dtm?namespaceId=shop&group=G&cluster=east", SELF);
        String url = "discovery://dtm/api?group=G&clusters=east";
        Process nacos = startNacos(program, directory, port);
        try (Discovery discovery = new Discovery(config); Discovery client = new Discovery(config)) {
            discovery.register(() -> true);
            awaitInstances(discovery, url, SELF);
            await("an exclusive name", () -> discovery.nameUse() == NameUse.EXCLUSIVE);
            awaitInstances(discovery, "discovery://dtm/api?group=G");
            awaitInstances(discovery, "discovery://dtm/api?clusters=east");
            nacos.destroyForcibly().waitFor();
            nacos = startNacos(program, directory, port);
            awaitInstances(client, url, SELF);
            discovery.deregister();
            awaitInstances(client, url.replace("discovery", "lb") + ",west");
        } finally {
            nacos.destroyForcibly().waitFor();
        }
    }

    private static int freeNacosPort() throws IOException {
        while (true) {
            int port = FreePort.choose() - NACOS_GRPC_OFFSET;
            try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return free.getLocalPort();
            } catch (BindException taken) {
                // Try another pair.
            }
        }
    }

    private static Process startNacos(String program, Path directory, int port) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(program).directory(directory.toFile()).redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile());
        builder.environment().putAll(Map.of("RNACOS_SDK_HOST", "127.0.0.1", "RNACOS_HTTP_PORT", "" + port,
                "RNACOS_HTTP_CONSOLE_PORT", "" + FreePort.choose(), "RNACOS_DATA_DIR",
                directory.resolve("data").toString(),
                "RNACOS_ENABLE_OPEN_API_AUTH", "true", "RNACOS_INIT_ADMIN_USERNAME", "user",
                "RNACOS_INIT_ADMIN_PASSWORD", "s3cret"));
        return builder.start();
    }

    private static void awaitInstances(Discovery discovery, String url, String... expected) {
        ServiceAddress address = Objects.requireNonNull(ServiceAddress.tryParse(url));
        await(url + " to have " + List.of(expected), () -> discovery.instances(address)
                .thenApply(found -> found.stream().map(ServiceEndpoint::authority).toList().equals(List.of(expected)))
                .exceptionally(failure -> false).join());
    }
}
