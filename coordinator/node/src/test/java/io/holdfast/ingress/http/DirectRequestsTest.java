package io.holdfast.ingress.http;

import static io.holdfast.ingress.http.RawHttp.answer;
import static io.holdfast.ingress.http.RawHttp.post;
import static io.holdfast.ingress.http.RawHttp.socket;
import static io.holdfast.ingress.http.RawHttp.write;
import static io.holdfast.testkit.server.Transactions.changed;
import static io.holdfast.testkit.server.Transactions.tcc;
import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.api.State;
import io.holdfast.node.testing.TestServer;
import io.holdfast.runtime.Lifecycle;
import io.holdfast.runtime.trace.Tracing;
import io.holdfast.testkit.server.RecordingCoordinator;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first request of a connection goes to the framework, the next ones can be answered directly. */
@Timeout(60)
class DirectRequestsTest {

    private static final String SAGA = "{\"gid\":\"s1\",\"trans_type\":\"saga\",\"steps\":[{\"action\":\"\"}],\"payloads\":[\"\"]}";

    /** The number in front says how many of the two requests can be answered directly. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | /api/v1/transactions                    | {"gid":"g1"}                          |
            1 | /api/v1/transactions                    | {"gid":"g1","mode":"nonsense"}        |
            1 | /api/v1/transactions                    | no JSON                               |
            1 | /api/v1/transactions                    | {"gid":"g1"}                          | X-Odd: é
            1 | /api/v1/transactions/g1/decision        | {"decision":"confirm"}                |
            1 | /api/v1/transactions/g1/decision        | {"decision":"perhaps"}                |
            1 | /api/v1/heartbeats                      | {"gids":["g1"]}                       |
            1 | /api/dtmsvr/submit                      | {"gid":"g1","trans_type":"tcc"}       |
            1 | /api/dtmsvr/submit                      | {"gid":"g1","trans_type":"odd"}       |
            1 | /api/dtmsvr/abort                       | []                                    |
            1 | /api/json-rpc                           | {"jsonrpc":"2.0","id":"1"}            |
            0 | /api/v1/transactions?x=1                | {"gid":"g1"}                          |
            0 | /api/v1/transactions/g%31/decision      | {"decision":"confirm"}                |
            0 | /api/v1/transactions/~/decision?gid=g1  | {"decision":"confirm"}                |
            0 | /api/v1/transactions/{gid}/decision     | {"decision":"confirm"}                |
            0 | /api/v1/operator/{action}               | {}                                    |
            0 | /api/v1/operator/retry                  | {}                                    |
            0 | /api/dtmsvr/prepareWorkflow             | {}                                    |
            0 | /api/nothing                            | {}                                    |
            0 | /api/v1/transactions                    | {"gid":"g1"}                          | Origin: http://evil.example
            0 | /api/v1/transactions                    | {"gid":"g1"}                          | Content-Encoding: gzip
            0 | /api/v1/transactions                    | {"gid":"g1"}                          | Host: evil.example
            0 | /api/v1/transactions                    | {"gid":"g1"}                          | HOST: evil.example
            """)
    void bothWaysGiveTheSameAnswer(int direct, String path, String body, String header) throws Exception {
        try (TestServer server = TestServer.ready(); Socket socket = socket(server.server.port())) {
            server.coordinator.answers(changed(tcc("g1", State.CONFIRMING)));
            String host = header != null && header.startsWith("Host:") ? "" : "Host: localhost\r\n";
            String request = "POST " + path + " HTTP/1.1\r\n" + host + (header == null ? "" : header + "\r\n")
                    + "Content-Length: " + body.length() + "\r\n\r\n" + body;
            write(socket, request);
            String first = answer(socket);
            write(socket, request);
            assertThat(answer(socket)).isEqualTo(first).startsWith("HTTP/1.1 ");
            assertThat(server.get("/metrics").text()).contains("holdfast_http_direct_total " + direct + ".0");
        }
    }

    @Test
    void answersHaveTheOrderOfTheirRequests() throws Exception {
        try (TestServer server = TestServer.ready(); Socket socket = socket(server.server.port())) {
            String health = "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n";
            StringBuilder all = new StringBuilder();
            for (int i = 0; i < 300; i++) {
                all.append(post("/api/dtmsvr/submit", "{\"gid\":\"g1\",\"trans_type\":\"odd" + i + "\"}"))
                        .append(i % 3 == 0 ? health : "");
            }
            write(socket, all.toString());
            for (int i = 0; i < 300; i++) {
                assertThat(answer(socket)).endsWith("odd" + i + "\"}");
                if (i % 3 == 0) {
                    assertThat(answer(socket)).contains("\"live\"");
                }
            }
        }
    }

    /** These are answered later than they are read, so the second one waits for the first. */
    @Test
    void aConnectionIsReadAgainAfterRequestsThatCameTogether() throws Exception {
        try (TestServer server = TestServer.ready(); Socket socket = socket(server.server.port())) {
            server.coordinator.answers(changed(tcc("g1", State.TRYING)));
            String begin = post("/api/v1/transactions", "{\"gid\":\"g1\"}");
            for (int together : new int[]{1, 2, 1, 3, 1}) {
                write(socket, begin.repeat(together));
                for (int i = 0; i < together; i++) {
                    assertThat(answer(socket)).startsWith("HTTP/1.1 201");
                }
            }
        }
    }

    @Test
    void aBodyMayComeInParts() throws Exception {
        try (TestServer server = TestServer.ready(); Socket socket = socket(server.server.port())) {
            socket.setTcpNoDelay(true);
            String request = post("/api/dtmsvr/submit", "{\"gid\":\"g1\",\"trans_type\":\"odd\"}");
            write(socket, request);
            String whole = answer(socket);
            for (int i = 0; i < request.length(); i++) {
                write(socket, request.substring(i, i + 1));
                if (i % 16 == 0) {
                    LockSupport.parkNanos(1_000_000);
                }
            }
            assertThat(answer(socket)).isEqualTo(whole);
        }
    }

    /** A caller that has gone must not keep a place among the requests in progress. */
    @Test
    @Tag("extended")
    void aClosedConnectionHasNoRequestUnderWay() throws Exception {
        try (TestServer server = TestServer.ready()) {
            try (Socket socket = socket(server.server.port())) {
                write(socket, post("/api/dtmsvr/submit", "{\"gid\":\"g1\",\"trans_type\":\"odd\"}"));
                answer(socket);
                server.coordinator.answersLater(new CompletableFuture<>());
                write(socket, post("/api/dtmsvr/submit", SAGA));
                until(() -> !server.coordinator.commands().isEmpty());
                assertThat(server.get("/metrics").text()).contains("holdfast_http_inflight 1.0");
            }
            until(() -> server.get("/metrics").text().contains("holdfast_http_inflight 0.0"));
        }
    }

    private static void until(Callable<Boolean> holds) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!holds.call()) {
            assertThat(System.nanoTime()).isLessThan(end);
            LockSupport.parkNanos(1_000_000);
        }
    }

    /** The outcome is unknown: the engine may have taken the command. */
    @Test
    @Tag("extended")
    void aStopAnswersWhatIsUnderWay() throws Exception {
        try (TestServer server = TestServer.ready(); Socket socket = socket(server.server.port())) {
            write(socket, post("/api/dtmsvr/submit", "{\"gid\":\"g1\",\"trans_type\":\"odd\"}"));
            answer(socket);
            server.coordinator.answersLater(new CompletableFuture<>());
            write(socket, post("/api/dtmsvr/submit", SAGA));
            until(() -> !server.coordinator.commands().isEmpty());
            assertThat(server.server.drain()).isEqualTo(1);
            assertThat(answer(socket)).startsWith("HTTP/1.1 504").contains("unknown_outcome");
        }
    }

    @Test
    @Tag("extended")
    void aConnectionInUseIsNotIdle() throws Exception {
        Duration idle = Duration.ofMillis(1_500);
        Lifecycle lifecycle = new Lifecycle();
        lifecycle.ready(new RecordingCoordinator());
        try (ServerMetrics metrics = new ServerMetrics()) {
            Entrance entrance = new Entrance(lifecycle, new InFlightRequests(10), new RequestBodies(1_000),
                    metrics, new ErrorAnswers(1 << 20), new DirectEndpoints(), Tracing.DISABLED);
            ServerBuilder builder = Server.builder().http(0).idleTimeout(idle);
            ClientMemory memory = new ClientMemory(1 << 20);
            DirectRequests direct = OpenAccess.pipeline(entrance, memory).install(builder, entrance, Runnable::run,
                    idle);
            memory.bind(builder);
            new Endpoints(builder, entrance, "", failure -> null).post("/way", "way",
                    request -> CompletableFuture.completedFuture(AggregatedHttpResponse.of(HttpStatus.OK)));
            Server server = builder.build();
            server.start().join();
            try (Socket socket = socket(server.activeLocalPort())) {
                long end = System.nanoTime() + 3 * idle.toNanos();
                while (System.nanoTime() < end) {
                    write(socket, post("/way", "{}"));
                    assertThat(answer(socket)).startsWith("HTTP/1.1 200");
                    LockSupport.parkNanos(5_000_000);
                }
                assertThat(direct.answered()).isGreaterThan(50);
            } finally {
                server.stop().join();
            }
        }
    }
}
