package io.holdfast.ingress.http;

import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.testkit.server.FreezingProxy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class ConnectionsTest {

    private static final int MOST = 3;

    /** Above what the server takes over the bound, too. */
    private static final int BURST = 300;

    private final Connections connections = new Connections(MOST, Duration.ofSeconds(1));
    private final CompletableFuture<HttpResponse> slow = new CompletableFuture<>();
    private final Server server;
    private final List<Client> clients = new ArrayList<>();

    ConnectionsTest() {
        ServerBuilder builder = Server.builder().http(new InetSocketAddress("127.0.0.1", 0)).requestTimeoutMillis(0)
                .idleTimeoutMillis(60_000)
                .service("/quick", (context, request) -> HttpResponse.of(HttpStatus.OK))
                .service("/health/live", (context, request) -> HttpResponse.of(HttpStatus.OK))
                .service("/slow", (context, request) -> HttpResponse.of(slow));
        connections.bind(builder.decorator(connections));
        server = builder.build();
        server.start().join();
    }

    @AfterEach
    void stop() throws IOException {
        slow.complete(HttpResponse.of(HttpStatus.OK));
        for (Client client : clients) {
            client.socket.close();
        }
        server.stop().join();
    }

    @Test
    void aNewConnectionTakesThePlaceOfOneThatIsNotUsed() throws IOException {
        Client used = new Client();
        assertThat(used.ask("/quick")).contains(" 200 ");
        new Client();
        new Client();
        eventually(() -> connections.count() == MOST);

        // One that has just connected is about to send something, so it takes a moment until it counts as idle.
        Client late = new Client();
        String answer = late.ask("/quick");
        for (long end = System.nanoTime() + 10_000_000_000L; answer.contains(" 429 ") && System.nanoTime() < end;) {
            assertThat(used.ask("/quick")).as("on a connection that is in use").contains(" 200 ");
            late = new Client();
            answer = late.ask("/quick");
        }

        assertThat(answer).contains(" 200 ");
        assertThat(used.ask("/quick")).as("on a connection that is in use").contains(" 200 ");
        assertThat(connections.closed()).isBetween(1L, 2L);
    }

    /** Pools that connect all at once must not take it for a server that is gone. */
    @Test
    void ofABurstEachIsAnsweredAndHealthIsInBetween() throws IOException {
        for (int i = 0; i < MOST; i++) {
            new Client().send("/slow");
        }
        eventually(() -> connections.count() == MOST && connections.underWay() == MOST);
        List<Client> burst = new ArrayList<>();
        for (int i = 0; i < BURST; i++) {
            Client client = new Client();
            // Half of them have connected and say nothing yet.
            if (i % 2 == 0) {
                client.send("/quick");
            }
            burst.add(client);
        }
        assertThat(new Client().ask("/health/live")).contains(" 200 ");
        for (int i = 0; i < BURST; i += 2) {
            assertThat(burst.get(i).line()).as("connection %s", i).contains(" 429 ");
        }
    }

    @Test
    void manyThatSayNothingTakeNoPlaceOfOneThatWasUsed() throws IOException {
        Client used = new Client();
        assertThat(used.ask("/quick")).contains(" 200 ");
        for (int i = 0; i < BURST; i++) {
            new Client();
        }
        // Room was made for those that had to wait.
        eventually(() -> connections.closed() >= BURST / 2);
        assertThat(used.ask("/quick")).contains(" 200 ");
    }

    /** Its stream would count as under way for ever. */
    @Test
    void aClientThatIsGoneWithoutAWordLosesItsConnection() throws Exception {
        try (FreezingProxy network = new FreezingProxy(server.activeLocalPort());
                ClientFactory factory = ClientFactory.builder().build()) {
            var unused = WebClient.builder("h2c://127.0.0.1:" + network.port()).factory(factory)
                    .responseTimeoutMillis(0).build().get("/slow").aggregate();
            eventually(() -> connections.underWay() == 1);
            network.freeze();
            eventually(() -> connections.count() == 0);
        }
    }

    @Test
    void whereAllAreInUseOneMoreIsToldSoAndHealthIsAnswered() throws IOException {
        for (int i = 0; i < MOST; i++) {
            new Client().send("/slow");
        }
        eventually(() -> connections.count() == MOST && connections.underWay() == MOST);

        Client health = new Client();
        assertThat(health.ask("/health/live")).contains(" 200 ");
        Client refused = new Client();
        assertThat(refused.ask("/quick")).contains(" 429 ");
        assertThat(refused.rest()).contains("connection: close", "\"code\":\"overloaded\"", "3 connections are open");
        assertThat(connections.refused()).isEqualTo(1);

        slow.complete(HttpResponse.of(HttpStatus.OK));
    }

    /** One connection. */
    private final class Client {
        private final Socket socket = new Socket("127.0.0.1", server.activeLocalPort());
        private final BufferedReader in;

        Client() throws IOException {
            clients.add(this);
            socket.setSoTimeout(10_000);
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
        }

        void send(String path) throws IOException {
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nhost: localhost\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
        }

        /** The first line of the answer, behind the body of the one before, which has no end of its own. */
        String ask(String path) throws IOException {
            send(path);
            return line();
        }

        String line() throws IOException {
            String line = in.readLine();
            while (line != null && !line.contains("HTTP/1.1 ")) {
                line = in.readLine();
            }
            return String.valueOf(line);
        }

        /** Until the server closes the connection. */
        String rest() throws IOException {
            StringBuilder rest = new StringBuilder();
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                rest.append(line).append('\n');
            }
            return rest.toString();
        }
    }
}
