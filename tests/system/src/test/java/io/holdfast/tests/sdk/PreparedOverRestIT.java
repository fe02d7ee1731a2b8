package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.components.FreePort;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A caller without the Java client prepares a TCC, and answers its commit check over HTTP. */
@Tag("extended")
class PreparedOverRestIT {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String ALL = "/api/v1/transactions";
    private static final String CONFIRM = "{\"decision\": \"confirm\"}\n";
    private static final String CANCEL = "{\"decision\":\"cancel\"}";

    private record Response(int status, String body) {}

    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Queue<Response> script = new ConcurrentLinkedQueue<>();
    private final Set<String> checks = ConcurrentHashMap.newKeySet();
    private final HttpServer owner;
    private final ServerProcess server;

    PreparedOverRestIT(@TempDir Path directory) throws Exception {
        owner = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        owner.createContext("/", exchange -> {
            try (exchange) {
                checks.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
                Response next = Objects.requireNonNullElse(script.poll(), new Response(500, "down"));
                exchange.sendResponseHeaders(next.status(), 0);
                exchange.getResponseBody().write(next.body().getBytes(StandardCharsets.UTF_8));
            }
        });
        owner.start();
        server = ServerProcess.start(directory.resolve("data"), FreePort.choose());
        server.awaitListening();
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
        owner.stop(0);
    }

    @Test
    void onlyTheOwnerDecides() throws Exception {
        prepare("reported", 3_600_000);
        assertThat(post(ALL + "/reported/decision", CANCEL)).contains("mode_conflict");
        assertThat(post(ALL + "/reported/operator/cancel", "{\"reason\":\"stuck\"}"))
                .contains("may already have committed");
        for (String operation : List.of("submit", "abort")) {
            assertThat(post("/api/dtmsvr/" + operation, "{\"gid\":\"reported\",\"trans_type\":\"tcc\"}"))
                    .contains("FAILURE");
        }
        assertThat(post(ALL + "/reported/resolve", CONFIRM)).contains("CONFIRMED", "\"changed\":true");
        assertThat(post(ALL + "/reported/resolve", CANCEL)).contains("decision_conflict");

        script.addAll(List.of(new Response(200, ""), new Response(200, "<html>"), new Response(200, CANCEL),
                new Response(200, " ".repeat(4 << 20)), new Response(202, CONFIRM), new Response(409, CONFIRM),
                new Response(409, ""), new Response(404, CANCEL), new Response(425, "")));
        prepare("g", 1);
        Eventually.holds("all responses were sent", LIMIT, script::isEmpty);
        await("g", "\"needsAttention\":true");
        assertThat(get("g")).contains("\"prepared\":true", "whether its database transaction committed");
        assertThat(checks).containsExactly("POST /check?gid=g&trans_type=tcc&branch_id=commit&op=action");
        script.add(new Response(200, CONFIRM));
        await("g", "CONFIRMED");

        script.add(new Response(409, CANCEL));
        prepare("rolled-back", 1);
        await("rolled-back", "CANCELLED");
    }

    private void prepare(String gid, int afterMillis) {
        post(ALL, "{\"gid\":\"" + gid + "\",\"branches\":[{\"branchId\":\"a\"}],"
                + "\"policy\":{\"retryBaseMillis\":100,\"retryCapMillis\":100,\"ongoingMillis\":100}}");
        assertThat(post(ALL + "/" + gid + "/prepare", "{\"checkAfterMillis\":" + afterMillis
                + ",\"callback\":\"http://127.0.0.1:" + owner.getAddress().getPort() + "/check\"}"))
                .contains("\"prepared\":true");
    }

    private void await(String gid, String text) throws Exception {
        Eventually.holds(gid + " shows " + text, LIMIT, () -> get(gid).contains(text));
    }

    private String get(String gid) {
        return send(ALL + "/" + gid, HttpRequest.newBuilder());
    }

    private String post(String path, String body) {
        return send(path, HttpRequest.newBuilder().header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private String send(String path, HttpRequest.Builder request) {
        return client.sendAsync(request.uri(URI.create(server.url() + path)).timeout(LIMIT).build(),
                HttpResponse.BodyHandlers.ofString()).join().body();
    }
}
