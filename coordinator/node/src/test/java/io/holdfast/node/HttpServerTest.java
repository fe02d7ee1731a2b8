package io.holdfast.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AllowList;
import io.holdfast.admission.address.NameResolver;
import io.holdfast.auth.AccessToken;
import io.holdfast.auth.TrustedNetworks;
import io.holdfast.components.FreePort;
import io.holdfast.config.ConfigException;
import io.holdfast.config.tls.Trust;
import io.holdfast.core.Limits;
import io.holdfast.delivery.ParticipantRouter;
import io.holdfast.engine.EngineOptions.SnapshotOptions;
import io.holdfast.engine.dispatch.DispatchOptions;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.node.config.ConsoleConfig;
import io.holdfast.node.config.DtmCalls;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.node.config.WorkersConfig;
import io.holdfast.node.testing.TestServer;
import io.holdfast.testkit.tls.TestAuthority;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpServerTest {

    private static final int SETTINGS = 4;
    private static final int MAX_CONCURRENT_STREAMS = 3;
    private static final ParticipantRouter NO_WORKERS = new ParticipantRouter((call, whenDone) -> {
        throw new AssertionError("nothing is called");
    }, true);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    @Test
    void aSecondPortTakesTheSameRequests() throws Exception {
        int second = FreePort.choose();
        ServerConfig config = new ServerConfig(Path.of("unused"), "127.0.0.1", 0, AllowList.LOOPBACK, null, null, false,
                Limits.DEFAULT, SnapshotOptions.DEFAULT, 1 << 20, 0, null, null, WorkersConfig.NONE, false, null,
                second, DtmCalls.DEFAULT, TrustedNetworks.NONE, null, ConsoleConfig.DEFAULT, DispatchOptions.DEFAULT,
                0, null);
        try (ServerMetrics metrics = new ServerMetrics();
                AddressGuard guard = new AddressGuard(AllowList.parse(AllowList.LOOPBACK), NameResolver.SYSTEM);
                HttpServer server = new HttpServer(config, metrics, guard, NO_WORKERS);
                HttpClient client = HttpClient.newHttpClient()) {
            server.start();
            assertThat(server.port()).isNotEqualTo(second);
            for (int port : new int[]{server.port(), second}) {
                assertThat(client.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/ping"))
                        .build(), HttpResponse.BodyHandlers.ofString()).statusCode()).isEqualTo(200);
            }
            try (HttpServer other = new HttpServer(config, new ServerMetrics(), guard, NO_WORKERS)) {
                assertThatThrownBy(other::start).hasMessageContaining("port 0 and " + second);
            }
        }
    }

    /** RFC 9113, section 6.5: a frame of settings comes first, each of them a number of 16 and a value of 32 bits. */
    @Test
    void oneHttp2ConnectionMayNotHoldAnyNumberOfRequests() throws IOException {
        try (TestServer server = TestServer.ready(); Socket socket = new Socket("127.0.0.1", server.server.port())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(new byte[]{0, 0, 0, SETTINGS, 0, 0, 0, 0, 0});
            DataInputStream in = new DataInputStream(socket.getInputStream());
            ByteBuffer head = ByteBuffer.wrap(in.readNBytes(9));
            assertThat(head.get(3)).isEqualTo((byte) SETTINGS);

            ByteBuffer settings = ByteBuffer.wrap(in.readNBytes(head.getInt(0) >>> 8));

            int streams = Integer.MAX_VALUE;
            while (settings.hasRemaining()) {
                int setting = settings.getShort();
                int value = settings.getInt();
                if (setting == MAX_CONCURRENT_STREAMS) {
                    streams = value;
                }
            }
            assertThat(streams).isEqualTo(1_024);
        }
    }

    @Test
    @Tag("extended")
    void aCertificateIsReplacedWithoutAStop() throws Exception {
        TestAuthority authority = TestAuthority.create(directory);
        TestAuthority.Identity first = authority.sign("first", "ip:127.0.0.1");
        TestAuthority.Identity second = authority.signRsa("second", "ip:127.0.0.1");
        SSLContext context = Trust.context(Objects.requireNonNull(Trust.beside(authority.certificate())));
        try (ServerMetrics metrics = new ServerMetrics();
                AddressGuard guard = new AddressGuard(AllowList.parse(AllowList.LOOPBACK), NameResolver.SYSTEM);
                HttpServer server = new HttpServer(encrypted(first), metrics, guard, NO_WORKERS)) {
            server.start();
            assertThat(shown(context, server.port())).isEqualTo("CN=first");

            server.renew(encrypted(second));

            assertThat(shown(context, server.port())).isEqualTo("CN=second");
            ServerConfig broken = encrypted(first);
            Files.delete(first.key());
            assertThatThrownBy(() -> server.renew(broken)).isInstanceOf(ConfigException.class)
                    .hasMessageContaining("no such file");
            assertThat(shown(context, server.port())).isEqualTo("CN=second");
        }
    }

    private static ServerConfig encrypted(TestAuthority.Identity identity) {
        return new ServerConfig(Path.of("unused"), "127.0.0.1", 0, AllowList.LOOPBACK, null,
                new ServerConfig.Tls(identity.certificate(), identity.key()), false, Limits.DEFAULT,
                SnapshotOptions.DEFAULT,
                ServerConfig.DEFAULT_MAX_REQUEST_BYTES, 0, null, null, WorkersConfig.NONE);
    }

    /** Whose certificate a client is shown that checks it. */
    private static String shown(SSLContext context, int port) throws IOException {
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout(10_000);
            socket.startHandshake();
            return socket.getSession().getPeerPrincipal().getName();
        }
    }

    /** For the framework such an address is not local, and so had no port. */
    @Test
    void anAddressOfTheMachineIsServedAsLoopbackIs() throws Exception {
        String address = NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses)
                .filter(found -> found instanceof Inet4Address && !found.isLoopbackAddress())
                .map(InetAddress::getHostAddress).findFirst().orElse("");
        assumeFalse(address.isEmpty(), "this machine has no address but those of loopback");
        try (ServerMetrics metrics = new ServerMetrics();
                AddressGuard guard = new AddressGuard(AllowList.parse(AllowList.LOOPBACK), NameResolver.SYSTEM);
                HttpServer server = new HttpServer(new ServerConfig(Path.of("unused"), address, 0, AllowList.LOOPBACK,
                        new AccessToken("a-token-for-tests-only"), null, true, Limits.DEFAULT, SnapshotOptions.DEFAULT,
                        ServerConfig.DEFAULT_MAX_REQUEST_BYTES, 0, null, null, WorkersConfig.NONE), metrics, guard,
                        NO_WORKERS);
                HttpClient client = HttpClient.newHttpClient()) {
            server.start();

            assertThat(server.url()).isEqualTo("http://" + address + ":" + server.port());
            assertThat(client.send(HttpRequest.newBuilder(URI.create(server.url() + "/health/live")).build(),
                    HttpResponse.BodyHandlers.ofString()).statusCode()).isEqualTo(200);
        }
    }
}
