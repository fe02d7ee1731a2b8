package io.holdfast.discovery;

import static io.holdfast.discovery.Conditions.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingFactory;
import com.alibaba.nacos.api.naming.NamingService;
import io.holdfast.api.internal.ServiceAddress;
import io.holdfast.components.EtcdServer;
import io.holdfast.testkit.component.Components;
import io.holdfast.testkit.component.OwnSite;
import io.holdfast.testkit.component.RNacosServer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs against etcd and, with {@code -Dholdfast.rnacos=FILE}, against r-nacos. */
@Tag("slow")
@Tag("extended")
class RealRegistriesTest {

    private static final String SELF = "127.0.0.1:7";
    private static final String SEATA_URL = "discovery://seata-server/any?group=SEATA_GROUP&clusters=default";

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
    void nacosEntryIsResolvedRestoredAndRemoved() throws Exception {
        try (RNacosServer nacos = RNacosServer.start()) {
            DiscoveryConfig config = DiscoveryConfig.parse("spring-cloud",
                    nacos.url() + "/dtm?namespaceId=shop&group=G&cluster=east", SELF);
            String url = "discovery://dtm/api?group=G&clusters=east";
            try (Discovery discovery = new Discovery(config); Discovery client = new Discovery(config)) {
                discovery.register(() -> true);
                awaitInstances(discovery, url, SELF);
                await("an exclusive name", () -> discovery.nameUse() == NameUse.EXCLUSIVE);
                awaitInstances(discovery, "discovery://dtm/api?group=G");
                awaitInstances(discovery, "discovery://dtm/api?clusters=east");
                nacos.restart();
                awaitInstances(client, url, SELF);
                discovery.deregister();
                awaitInstances(client, url.replace("discovery", "lb") + ",west");
            }
        }
    }

    @Test
    void seataEntryYieldsToAnotherCoordinatorInItsClusterAndLeavesOnClose() throws Exception {
        try (RNacosServer nacos = RNacosServer.start();
                Discovery client = new Discovery(DiscoveryConfig.parse("spring-cloud", nacos.url(), null))) {
            try (ExclusiveRegistration node = seataNode(nacos, SELF, "blue")) {
                awaitInstances(client, SEATA_URL, SELF);
                yieldsToAnotherCoordinator(nacos, client, node);
                try (ExclusiveRegistration stranger = seataNode(nacos, "127.0.0.1:6", "green")) {
                    await("the second server to find the first", () -> stranger.otherInstance().equals(SELF));
                    awaitInstances(client, SEATA_URL, SELF);
                    assertThat(node.otherInstance()).isEmpty();
                }
                try (ExclusiveRegistration peer = seataNode(nacos, "127.0.0.1:8", "blue")) {
                    awaitInstances(client, SEATA_URL, SELF, "127.0.0.1:8");
                    assertThat(peer.otherInstance()).isEmpty();
                }
                awaitInstances(client, SEATA_URL, SELF);
            }
            awaitInstances(client, SEATA_URL);
        }
    }

    private static void yieldsToAnotherCoordinator(RNacosServer nacos, Discovery client, ExclusiveRegistration node)
            throws NacosException {
        Properties properties = new Properties();
        properties.putAll(Map.of("serverAddr", nacos.address(), "username", RNacosServer.USER, "password",
                RNacosServer.PASSWORD));
        NamingService seata = NamingFactory.createNamingService(properties);
        try {
            seata.registerInstance("seata-server", "SEATA_GROUP", "127.0.0.1", 9, "default");
            awaitInstances(client, SEATA_URL, "127.0.0.1:9");
            assertThat(node.otherInstance()).isEqualTo("127.0.0.1:9");
            seata.deregisterInstance("seata-server", "SEATA_GROUP", "127.0.0.1", 9, "default");
            seata.registerInstance("seata-server", "SEATA_GROUP", "127.0.0.1", 9, "west");
            awaitInstances(client, SEATA_URL.replace("default", "west"), "127.0.0.1:9");
            awaitInstances(client, SEATA_URL, SELF);
            assertThat(node.otherInstance()).isEmpty();
        } finally {
            seata.shutDown();
        }
    }

    private static ExclusiveRegistration seataNode(RNacosServer nacos, String address, String coordinatorId) {
        ExclusiveRegistration registration = new ExclusiveRegistration(
                DiscoveryConfig.ofSeata(() -> "seata.registry", nacos.url(), address), () -> coordinatorId);
        registration.start(() -> true);
        return registration;
    }

    private static void awaitInstances(Discovery discovery, String url, String... expected) {
        ServiceAddress address = Objects.requireNonNull(ServiceAddress.tryParse(url));
        await(url + " to have " + List.of(expected), () -> discovery.instances(address)
                .thenApply(found -> found.stream().map(ServiceEndpoint::authority).sorted().toList()
                        .equals(List.of(expected)))
                .exceptionally(failure -> false).join());
    }
}
