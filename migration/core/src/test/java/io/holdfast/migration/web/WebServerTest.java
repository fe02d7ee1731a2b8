package io.holdfast.migration.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.linecorp.armeria.common.HttpResponse;
import io.holdfast.config.ConfigException;
import io.holdfast.testkit.tls.TestAuthority;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class WebServerTest {

    private static final String TOKEN = "0123456789abcdef";

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    private static WebServer open(String... options) throws IOException {
        ListenOptions listen = new ListenOptions();
        new CommandLine(CommandSpec.create()).addMixin("listen", listen).parseArgs(options);
        return new WebServer(listen, 0, 10,
                (path, whole) -> HttpResponse.of(whole.method() + " " + whole.path() + " " + whole.contentUtf8()));
    }

    @Test
    void elsewhereCallersNeedTokenAndEncryption() throws Exception {
        Path token = Files.writeString(directory.resolve("token"), TOKEN + "\n");
        assertThatThrownBy(() -> open("--listen", "0.0.0.0")).isInstanceOf(ConfigException.class)
                .hasMessageContaining("loopback").hasMessageContaining("token");
        assertThatThrownBy(() -> open("--listen", "0.0.0.0", "--token-file", token.toString()))
                .isInstanceOf(ConfigException.class).hasMessageContaining("TLS");
        assertThatThrownBy(() -> open("--tls-cert", "a.pem")).hasMessageContaining("--tls-key is missing");

        TestAuthority authority = TestAuthority.create(directory);
        TestAuthority.Identity identity = authority.sign("guard", "ip:127.0.0.1");
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null);
        try (var in = Files.newInputStream(authority.certificate())) {
            trusted.setCertificateEntry("ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        try (WebServer server = open("--listen", "0.0.0.0", "--token-file", token.toString(), "--tls-cert",
                identity.certificate().toString(), "--tls-key", identity.key().toString());
                HttpClient http = HttpClient.newBuilder().sslContext(tls).build()) {
            URI url = URI.create(server.url().replace("0.0.0.0", "127.0.0.1") + "/a?b=c");
            assertThat(http.send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofString()).statusCode())
                    .isEqualTo(401);
            assertThat(http.send(HttpRequest.newBuilder(url).header("Authorization", "Bearer " + TOKEN).build(),
                    BodyHandlers.ofString()).body()).isEqualTo("GET /a?b=c ");
        }
    }

    @Test
    void startsOnASpecificNonLoopbackAddress() throws Exception {
        String address = NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses)
                .filter(found -> found instanceof Inet4Address && !found.isLoopbackAddress())
                .map(InetAddress::getHostAddress).findFirst().orElse("");
        assumeFalse(address.isEmpty(), "this machine has only loopback addresses");
        Path token = Files.writeString(directory.resolve("token"), TOKEN);
        try (WebServer server = open("--listen", address, "--token-file", token.toString(), "--insecure")) {
            assertThat(server.url()).startsWith("http://" + address + ":").doesNotEndWith(":0");
        }
    }

    @Test
    void aPortThatIsTakenIsNamed() throws Exception {
        try (WebServer server = open()) {
            int port = URI.create(server.url()).getPort();
            assertThatThrownBy(() -> new WebServer(new ListenOptions(), port, 10,
                    (path, whole) -> HttpResponse.of(200)))
                    .isInstanceOf(IOException.class).hasMessageContaining(port + " cannot be used")
                    .hasMessageContaining("--port");
        }
    }
}
