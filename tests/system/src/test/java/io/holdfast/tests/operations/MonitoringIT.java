package io.holdfast.tests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.components.FreePort;
import io.holdfast.testkit.openapi.OpenApiContract;
import io.holdfast.tests.process.Cli;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The monitoring API and its commands, against packaged servers. */
@Tag("extended")
class MonitoringIT {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String ATTEMPTS = "transactions/retried/attempts";

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    private final HttpClient http = HttpClient.newHttpClient();
    private final HttpServer participant = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private final String target = "127.0.0.1:" + participant.getAddress().getPort();
    private final AtomicInteger failuresLeft = new AtomicInteger();
    private final AtomicInteger gids = new AtomicInteger();
    private volatile long delayMillis;
    private @Nullable OpenApiContract contract;

    MonitoringIT() throws IOException {
        participant.createContext("/", exchange -> {
            Eventually.pass(delayMillis);
            exchange.sendResponseHeaders(failuresLeft.getAndDecrement() > 0 ? 500 : 200, -1);
            exchange.close();
        });
        participant.start();
    }

    @AfterEach
    void stop() {
        participant.stop(0);
        http.close();
    }

    @Test
    void followerReportsBeforeAndAfterTheLeaderDies() throws Exception {
        try (ServerGroup group = new ServerGroup(directory, 3, "")) {
            int leader = group.awaitLeader();
            String url = group.urls().get((leader + 1) % 3);
            Eventually.holds("all nodes are ready", LIMIT,
                    () -> get(url, "nodes").findValuesAsText("ready").equals(List.of("true", "true", "true")));
            Eventually.holds("summaries are stored", LIMIT,
                    () -> !saga(url, "g" + gids.incrementAndGet()).path("completedCalls").isEmpty());
            JsonNode before = retriedSaga(url);
            assertThat(get(url, "nodes").path("nodes")).allSatisfy(node -> {
                assertThat(node.has("lagEntries")).isTrue();
                assertThat(Math.abs(node.required("clockOffsetMillis").asLong()))
                        .isLessThanOrEqualTo(node.path("clockUncertaintyMillis").asLong());
            }).anyMatch(node -> node.path("syncP99Millis").asLong() > 0);
            Eventually.holds("the load is sampled", LIMIT, () -> {
                saga(url, "g" + gids.incrementAndGet());
                return get(url, "statistics").findValues("begunPerMinute").stream().anyMatch(rate -> rate.asLong() > 0);
            });

            int killed = group.awaitLeader();
            group.get(killed).sigkill();
            String survivor = group.urls().get(group.awaitOtherLeader(killed));
            assertOnlySummariesRemain(survivor, before);
            assertThat(run("nodes", "--server", survivor)).containsPattern("n" + (killed + 1) + " +unreachable");
        }
    }

    @Test
    void summariesSurviveBackupAndRestore() throws Exception {
        JsonNode before;
        try (ServerProcess server = start("data")) {
            before = retriedSaga(server.url());
            run("store", "backup", "--server", server.url(), "--name", "one");
        }
        run("store", "restore", "--from", directory.resolve("backups/one").toString(), "--data",
                directory.resolve("restored").toString());
        try (ServerProcess server = start("restored")) {
            assertOnlySummariesRemain(server.url(), before);
            assertThat(run("tx", "attempts", "retried", "--server", server.url())).contains("may be missing")
                    .containsPattern("a +action +3 ");
        }
    }

    @Test
    void newServerNamesASlowerParticipant() throws Exception {
        try (ServerProcess server = start("data")) {
            String url = server.url();
            for (int i = 0; i < 3; i++) {
                saga(url, "fast" + i);
            }
            Eventually.holds("there is a baseline", LIMIT,
                    () -> get(url, "participants").findPath("latency").asText().equals("normal"));
            delayMillis = 800;
            Eventually.holds("the slowdown is detected", LIMIT, () -> {
                saga(url, "g" + gids.incrementAndGet());
                return get(url, "participants").findPath("latency").asText().equals("slower");
            });
            assertThat(run("participants", "--server", url)).containsPattern(target + " +closed .* slower");
        }
    }

    private ServerProcess start(String name) throws Exception {
        Path config = Files.writeString(directory.resolve("config.yaml"), "store:\n  minFreeBytes: 0\n");
        ServerProcess server = ServerProcess.start(directory.resolve(name), FreePort.choose(), "--backups",
                directory.resolve("backups").toString(), "--config", config.toString());
        server.awaitListening();
        return server;
    }

    private JsonNode retriedSaga(String url) throws Exception {
        failuresLeft.set(2);
        JsonNode report = saga(url, "retried");
        assertThat(report.findValuesAsText("result")).containsExactly("unexpected_answer", "unexpected_answer",
                "success", "success");
        assertThat(report.path("complete").asBoolean()).isTrue();
        assertThat(report.path("completedCalls").findValuesAsText("attempts")).containsExactly("3", "1");
        assertThat(report.at("/completedCalls/0/firstAt")).isEqualTo(report.at("/attempts/0/at"));
        return report;
    }

    private void assertOnlySummariesRemain(String url, JsonNode before) throws Exception {
        JsonNode after = get(url, ATTEMPTS);
        assertThat(after.required("complete").asBoolean()).isFalse();
        assertThat(after.path("completedCalls")).isEqualTo(before.path("completedCalls"));
        assertThat(after.path("attempts")).containsExactly(before.at("/attempts/3"));
    }

    /** Runs a Saga of two steps to its end, and returns its attempts. */
    private JsonNode saga(String url, String gid) throws Exception {
        ObjectNode body = JSON.createObjectNode().put("gid", gid);
        for (String branch : List.of("a", "b")) {
            body.withArray("branches").addObject().put("branchId", branch).put("action", "http://" + target + "/do")
                    .put("compensate", "http://" + target + "/undo");
        }
        HttpResponse<String> begun = http.send(
                request(url + "/api/v1/sagas").POST(BodyPublishers.ofString(body.toString())).build(),
                BodyHandlers.ofString());
        assertThat(begun.statusCode()).as(begun.body()).isLessThan(300);
        assertThat(get(url, "transactions/" + gid + "/wait").path("state").asText()).isEqualTo("CONFIRMED");
        return get(url, "transactions/" + gid + "/attempts");
    }

    /** Also checks the response against the OpenAPI document. */
    private JsonNode get(String url, String resource) throws Exception {
        String path = "/api/v1/" + resource;
        HttpResponse<String> response = http.send(request(url + path).build(), BodyHandlers.ofString());
        if (contract == null) {
            contract = new OpenApiContract(
                    http.send(request(url + "/openapi.json").build(), BodyHandlers.ofString()).body());
        }
        assertThat(contract.problems("GET", path, response.statusCode(), "application/json", response.body()))
                .isEmpty();
        return JSON.readTree(response.body());
    }

    private static HttpRequest.Builder request(String url) {
        return HttpRequest.newBuilder(URI.create(url)).timeout(LIMIT);
    }

    private String run(String... arguments) throws Exception {
        Cli.Outcome outcome = new Cli(directory).run(arguments);
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        return outcome.out();
    }
}
