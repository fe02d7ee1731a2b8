package io.holdfast.ingress.http;

import static io.holdfast.testkit.server.Transactions.changed;
import static io.holdfast.testkit.server.Transactions.tcc;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.State;
import io.holdfast.core.Command;
import io.holdfast.node.testing.TestServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of HTTP/1 whose requests the framework does not answer as they expect. */
class Http1CompatibilityHandlerTest {

    private static final String BEGIN = "{\"gid\":\"g1\"}";
    private static final TestServer SERVER = TestServer.ready();

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    /** A health check of HAProxy looks like the first of these. */
    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.0\r\n\r\n", "HTTP/1.0\r\nHost:\r\n\r\n", "HTTP/1.0\r\nHost: localhost\r\n\r\n",
            "HTTP/1.1\r\nHost:\r\nConnection: close\r\n\r\n"})
    void aRequestWithoutHostIsForTheAddressThatItCameTo(String rest) throws IOException {
        assertThat(untilTheEnd("GET /health/ready " + rest)).startsWith("HTTP/1.1 200")
                .endsWith("{\"status\":\"ready\"}");
    }

    /** Without this the framework keeps it open for three seconds, which is longer than many health checks wait. */
    @Test
    void aConnectionEndsWithTheAnswerToItsLastRequest() throws IOException {
        String first = "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n";
        String last = "GET /health/ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
        try (Socket socket = socket()) {
            socket.setSoTimeout(2_000);
            write(socket, first + last);
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("{\"status\":\"live\"}").endsWith("{\"status\":\"ready\"}");
        }
    }

    @Test
    void anotherHostStaysForbiddenToOldClients() throws IOException {
        assertThat(untilTheEnd("GET /health/ready HTTP/1.0\r\nHost: evil.example\r\n\r\n")).startsWith("HTTP/1.1 403");
    }

    @Test
    void anAnswerOfUnknownLengthEndsWithTheConnectionOfAnOldClient() throws IOException {
        SERVER.coordinator.knows(tcc("done", State.CONFIRMED));
        String answer = untilTheEnd("GET /api/v1/transactions/done/events HTTP/1.0\r\n\r\n");
        assertThat(answer.toLowerCase(Locale.ROOT)).startsWith("http/1.1 200").contains("connection: close")
                .doesNotContain("chunked").contains("\r\n\r\nevent: transaction\ndata: {").endsWith("}\n\n");
    }

    @Test
    void anOldClientMayKeepItsConnection() throws IOException {
        try (Socket socket = socket()) {
            String request = "GET /health/live HTTP/1.0\r\nConnection: keep-alive\r\n\r\n";
            BufferedReader in = reader(socket);
            for (int i = 0; i < 2; i++) {
                write(socket, request);
                assertThat(in.readLine()).startsWith("HTTP/1.1 200");
                boolean kept = false;
                int length = 0;
                for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
                    kept |= line.equalsIgnoreCase("connection: keep-alive");
                    if (line.regionMatches(true, 0, "content-length: ", 0, 16)) {
                        length = Integer.parseInt(line.substring(16));
                    }
                }
                assertThat(kept).isTrue();
                assertThat(in.skip(length)).isEqualTo(length);
            }
        }
    }

    @Test
    void aRequestThatComesByteByByteIsReadToo() throws IOException {
        try (Socket socket = socket()) {
            socket.setTcpNoDelay(true);
            for (char c : "GET /health/live HTTP/1.0\r\n\r\n".toCharArray()) {
                write(socket, String.valueOf(c));
            }
            assertThat(reader(socket).readLine()).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void whoWaitsWithTheBodyGetsNoOtherProtocolFirst() throws IOException {
        SERVER.coordinator.answers(changed(tcc("g1", State.TRYING)));
        try (Socket socket = socket()) {
            write(socket, "POST /api/v1/transactions HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + BEGIN.length()
                    + "\r\nExpect: 100-continue\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\n"
                    + "HTTP2-Settings: AAMAAABkAAQCAAAAAAIAAAAA\r\n\r\n");
            BufferedReader in = reader(socket);
            assertThat(in.readLine()).startsWith("HTTP/1.1 100");
            assertThat(in.readLine()).isEmpty();
            write(socket, BEGIN);
            assertThat(in.readLine()).startsWith("HTTP/1.1 201");
        }
    }

    /** It offers HTTP/2 by itself. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theClientOfTheJdkIsAnswered(boolean expectsContinue) throws Exception {
        SERVER.coordinator.answers(changed(tcc("g1", State.TRYING)));
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> answer = client.send(
                    HttpRequest.newBuilder(URI.create(SERVER.server.url() + "/api/v1/transactions"))
                            .expectContinue(expectsContinue).POST(HttpRequest.BodyPublishers.ofString(BEGIN)).build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).isEqualTo(201);
            assertThat(answer.version())
                    .isEqualTo(expectsContinue ? HttpClient.Version.HTTP_1_1 : HttpClient.Version.HTTP_2);
        }
        assertThat(SERVER.coordinator.commands()).last().isInstanceOf(Command.Begin.class);
    }

    private static Socket socket() throws IOException {
        Socket socket = new Socket("127.0.0.1", SERVER.server.port());
        socket.setSoTimeout(10_000);
        return socket;
    }

    private static void write(Socket socket, String text) throws IOException {
        OutputStream out = socket.getOutputStream();
        out.write(text.getBytes(StandardCharsets.US_ASCII));
        out.flush();
    }

    private static BufferedReader reader(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    }

    /** What comes until the server closes the connection. */
    private static String untilTheEnd(String request) throws IOException {
        try (Socket socket = socket()) {
            write(socket, request);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
