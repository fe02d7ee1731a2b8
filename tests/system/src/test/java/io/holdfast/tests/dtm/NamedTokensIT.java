package io.holdfast.tests.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.admission.identity.SettingsCredentials;
import io.holdfast.components.FreePort;
import io.holdfast.components.Python;
import io.holdfast.testkit.component.Components;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server process whose tokens come from a settings file. */
@Tag("nightly")
class NamedTokensIT {

    private static final String ORDERS = "hf_" + "1".repeat(64);
    private static final String STOCK = "hf_" + "2".repeat(64);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;
    @SuppressWarnings("NullAway.Init") // set before each test
    private ServerProcess server;
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @BeforeEach
    void start() throws Exception {
        server = ServerProcess.start(directory.resolve("data"), FreePort.choose(), "--token-file",
                Files.writeString(directory.resolve("token"), "the-token-of-the-server").toString(), "--settings",
                save(Map.of("orders", ORDERS, "stock", STOCK)).toString());
        server.awaitListening();
    }

    @AfterEach
    void stop() {
        http.shutdownNow();
        server.close();
    }

    private Path save(Map<String, String> tokens) throws IOException {
        StringBuilder yaml = new StringBuilder("tokens:\n");
        tokens.forEach((name, token) -> yaml
                .append("  %s: {role: service, sha256: %s}%n".formatted(name, SettingsCredentials.sha256(token))));
        return Files.writeString(directory.resolve("settings.yaml"), yaml.append("version: 1\n"));
    }

    private HttpRequest.Builder request(String path, String token) {
        return HttpRequest.newBuilder(URI.create(server.url() + "/api/v1/transactions" + path)).timeout(TIMEOUT)
                .header("Authorization", "Bearer " + token);
    }

    private int begin(String token, String body) {
        return http
                .sendAsync(request("", token).POST(HttpRequest.BodyPublishers.ofString(body)).build(),
                        BodyHandlers.discarding())
                .handle((response, failure) -> failure == null ? response.statusCode() : 0).join();
    }

    @Test
    void tokenRemovedUnderLoadIsRefusedWithinTwoSecondsAndOthersAreUnaffected() throws Exception {
        assertThat(begin(ORDERS, "{\"gid\":\"g1\",\"deadlineMillis\":600000}")).isEqualTo(201);
        Queue<Integer> others = new ConcurrentLinkedQueue<>();
        try (ExecutorService load = Executors.newVirtualThreadPerTaskExecutor();
                Stream<String> events = http.send(request("/g1/events", ORDERS).build(), BodyHandlers.ofLines())
                        .body()) {
            for (int i = 0; i < 8; i++) {
                load.execute(() -> {
                    while (!load.isShutdown()) {
                        others.add(begin(STOCK, "{}"));
                    }
                });
            }
            Eventually.holds("the load runs", TIMEOUT, () -> others.size() > 1_000);

            long startNanos = System.nanoTime();
            save(Map.of("stock", STOCK));
            Eventually.holds("the token is refused", TIMEOUT, () -> begin(ORDERS, "{}") == 401);
            assertThat(events.toList()).anyMatch(line -> line.contains("the token was revoked"));
            Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
            System.out.println("refused and closed after " + elapsed.toMillis() + " ms");
            assertThat(elapsed).isLessThan(Duration.ofSeconds(2));

            int before = others.size();
            Eventually.holds("the load continues", TIMEOUT, () -> others.size() > before + 1_000);
        }
        assertThat(others).containsOnly(201);
    }

    @Test
    void pythonClientNeedsOnlyANewAddressAndKeepsTheTokenFromParticipants() throws Exception {
        Python python = Components.python("pip");
        ClientProgram program = new ClientProgram(directory);
        program.copy("caller.py", "caller.py");
        Queue<String> accessLog = new ConcurrentLinkedQueue<>();
        HttpServer shop = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/",
                exchange -> {
                    try (exchange) {
                        String uri = exchange.getRequestURI().toString();
                        accessLog.add(uri + exchange.getRequestHeaders().entrySet()
                                + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                        exchange.sendResponseHeaders(uri.matches("/refused.*op=(try|action).*") ? 409 : 200, -1);
                    }
                });
        shop.start();
        try {
            ProcessBuilder caller = python.process("caller.py", server.url().replace("//", "//orders:" + ORDERS + "@"),
                    "http://127.0.0.1:" + shop.getAddress().getPort());
            Python.addPath(caller.environment(), program.install(python));
            assertThat(program.run(caller)).filteredOn(line -> line.matches("(tcc|saga) .*"))
                    .map(line -> line.replaceAll(" .* ", " "))
                    .containsExactly("tcc confirmed", "saga succeeded", "tcc aborted", "saga failed");
            Eventually.holds("a Confirm has arrived", TIMEOUT, () -> accessLog.toString().contains("op=confirm"));
            assertThat(accessLog.toString()).doesNotContain(ORDERS).doesNotContainIgnoringCase("authorization");
            assertThat(server.said()).doesNotContain(ORDERS);
        } finally {
            shop.stop(0);
        }
    }
}
