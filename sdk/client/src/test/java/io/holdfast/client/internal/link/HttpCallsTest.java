package io.holdfast.client.internal.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.api.Operation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class HttpCallsTest {

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void anAnswerThatNeverEndsIsAFailure() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Socket> connection = CompletableFuture.supplyAsync(() -> begin(server));
            Answer answer = HttpCalls.call(new BranchRequest("g", "stock.1", Operation.TRY,
                    "http://127.0.0.1:" + server.getLocalPort() + "/try", new byte[0], Duration.ofSeconds(1)));
            assertThat(answer).isInstanceOf(Answer.Failed.class);
            connection.orTimeout(20, TimeUnit.SECONDS).join().close();
        }
    }

    @Test
    void gidHeaderIsEncodedLikeTheCoordinators() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        CompletableFuture<String> header = new CompletableFuture<>();
        server.createContext("/", exchange -> {
            header.complete(exchange.getRequestHeaders().getFirst("holdfast-gid"));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        try {
            HttpCalls.call(new BranchRequest("caf\u00e9 5%", "stock.1", Operation.TRY,
                    "http://127.0.0.1:" + server.getAddress().getPort() + "/try", new byte[0], Duration.ofSeconds(20)));
            assertThat(header).isCompletedWithValue("caf%C3%A9%205%25");
        } finally {
            server.stop(0);
        }
    }

    /** Answers with the first of nine bytes. */
    private static Socket begin(ServerSocket server) {
        try {
            Socket connection = server.accept();
            connection.getInputStream().read();
            connection.getOutputStream()
                    .write("HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n1".getBytes(StandardCharsets.US_ASCII));
            return connection;
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
