package io.holdfast.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.components.EtcdServer;
import io.holdfast.etcd.EtcdAddress;
import io.holdfast.etcd.EtcdClient;
import io.holdfast.etcd.EtcdException;
import io.holdfast.etcd.Keys;
import io.holdfast.files.PemFile;
import io.holdfast.testkit.component.Components;
import io.holdfast.testkit.component.OwnSite;
import io.holdfast.testkit.tls.TestAuthority;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The shared client against a real etcd that is configured as in production. */
@Tag("extended")
@Timeout(120)
class SecuredEtcdIT {

    private static final Keys KEY = Keys.exactly("/key");
    /** The length of the PKCS#8 envelope of a P-256 key. */
    private static final int ENVELOPE_BYTES = 28;

    private OwnSite site;
    private EtcdServer etcd;
    private String endpoint;

    @BeforeEach
    void start() throws Exception {
        Components.require(EtcdServer.programs());
        site = OwnSite.create("etcd");
        etcd = EtcdServer.start(site);
        etcd.put(KEY.name(), "first");
        endpoint = etcd.address().substring("etcd://".length());
    }

    @AfterEach
    void stop() {
        site.close();
    }

    private static EtcdClient client(String address) {
        return new EtcdClient(EtcdAddress.parse(address, name -> null));
    }

    private static String read(String address) throws EtcdException {
        try (EtcdClient client = client(address)) {
            return client.read(KEY).entries().get(0).value();
        }
    }

    @Test
    void subscriptionOutlivesItsToken() throws Exception {
        etcd.requirePassword("s3cret");
        etcd.restartWithoutGateway(false, "--auth-token-ttl=1");
        BlockingQueue<String> values = new LinkedBlockingQueue<>();
        List<EtcdException> failures = new CopyOnWriteArrayList<>();
        try (EtcdClient client = client("etcd://root:s3cret@" + endpoint)) {
            client.follow(KEY, snapshot -> values.add(snapshot.entries().get(0).value()), failures::add);
            while (!Files.readString(site.log("etcd")).contains("invalid auth token")) {
                assertThat(values.take()).isEqualTo("first");
            }
            client.call(jetcd -> jetcd.getKVClient().put(EtcdClient.bytes(KEY.name()), EtcdClient.bytes("second")));
            String value;
            do {
                value = values.poll(30, TimeUnit.SECONDS);
            } while ("first".equals(value));

            assertThat(value).isEqualTo("second");
            assertThat(failures).isEmpty();
        }
        assertThatThrownBy(() -> read("etcd://root:mistyped@" + endpoint)).hasMessageContaining("authentication failed")
                .hasMessageNotContaining("mistyped");
    }

    @Test
    void credentialsWorkBeforeAndAfterAuthenticationIsEnabled() throws Exception {
        try (EtcdClient client = client("etcd://root:s3cret@" + endpoint)) {
            assertThat(client.read(KEY).entries()).hasSize(1);
            etcd.requirePassword("s3cret");
            assertThat(client.read(KEY).entries()).hasSize(1);
        }
    }

    @Test
    void silentMemberIsSkipped() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(read("etcd://127.0.0.1:" + silent.getLocalPort() + "," + endpoint)).isEqualTo("first");
        }
    }

    @Test
    void bothSidesVerifyCertificates() throws Exception {
        TestAuthority authority = TestAuthority.create(site.directory().resolve("tls"));
        TestAuthority.Identity root = authority.sign("root", "ip:127.0.0.1");
        byte[] pkcs8 = PemFile.key(root.key()).getEncoded();
        Path sec1 = Files.writeString(site.directory().resolve("sec1.key"),
                TestAuthority.pem("EC PRIVATE KEY", Arrays.copyOfRange(pkcs8, ENVELOPE_BYTES, pkcs8.length)));
        etcd.requirePassword("s3cret");
        etcd.restartWithoutGateway(true, "--cert-file=" + root.certificate(), "--key-file=" + root.key(),
                "--client-cert-auth", "--trusted-ca-file=" + authority.certificate());
        String trusting = "etcds://" + endpoint + "?ca=" + authority.certificate();
        String identity = "cert=" + root.certificate() + "&key=";

        assertThat(read(trusting + "&" + identity + root.key())).isEqualTo("first");
        assertThat(read(trusting + "&" + identity + sec1)).isEqualTo("first");
        assertThatThrownBy(() -> read(trusting)).isInstanceOf(EtcdException.class);
        assertThatThrownBy(() -> read("etcds://" + endpoint + "?" + identity + sec1))
                .hasMessageContaining("certification path");
        assertThatThrownBy(() -> read(trusting.replace("127.0.0.1", "localhost") + "&" + identity + sec1))
                .isInstanceOf(EtcdException.class);
    }
}
