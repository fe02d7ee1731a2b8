package io.holdfast.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.holdfast.node.testing.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ServerClientTest {

    @Test
    void whoAsksAPlainPortOverTlsIsToldSo() {
        try (TestServer server = TestServer.ready()) {
            String plain = server.server.url();
            assertThat(failure(plain.replace("http:", "https:"))).contains("does not use TLS", "try " + plain);
        }
    }

    /** What a port with TLS does when a request comes in plain text: it closes the connection. */
    @Test
    void whoAsksInPlainTextAPortWithTlsIsToldSo() throws Exception {
        try (ServerSocket closing = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Void> unused = CompletableFuture.runAsync(() -> closeEach(closing));
            String address = "//127.0.0.1:" + closing.getLocalPort();
            assertThat(failure("http:" + address)).contains("TLS", "try https:" + address);
        }
    }

    /** The client asks a second time by itself. */
    private static void closeEach(ServerSocket server) {
        try {
            while (true) {
                try (Socket asked = server.accept()) {
                    assertThat(asked.getInputStream().read(new byte[8_192])).isPositive();
                }
            }
        } catch (IOException e) {
            assertThat(server.isClosed()).isTrue();
        }
    }

    private static String failure(String url) {
        try (ServerClient client = new ServerClient(URI.create(url), null, null)) {
            return String
                    .valueOf(catchThrowableOfType(ClientException.class, () -> client.get("/api/ping")).getMessage());
        }
    }
}
