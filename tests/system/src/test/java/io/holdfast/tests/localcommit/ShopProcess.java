package io.holdfast.tests.localcommit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.components.FreePort;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.sdk.JavaProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;

/** An instance of the {@link Shop} in its own JVM, and an HTTP client for it. */
final class ShopProcess implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long POLL_MILLIS = 200;
    /** On the class path for other tests. It would slow down every restart. */
    private static final String ACTUATOR = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
            .filter(name -> name.startsWith("org.springframework.boot.actuate.")).collect(Collectors.joining(","));

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path directory;
    private final int port;
    private final String[] arguments;
    private int restarts;
    private Process process;

    /** Does not wait for the application. */
    ShopProcess(Path directory, List<String> settings) throws IOException {
        this.directory = directory;
        port = FreePort.choose();
        arguments = Stream.concat(settings.stream(), Stream.of("--server.address=127.0.0.1", "--server.port=" + port,
                "--spring.application.name=shop", "--spring.jpa.open-in-view=true", "--holdfast.fence.create=always",
                "--spring.main.banner-mode=off", "--spring.autoconfigure.exclude=" + ACTUATOR)).toArray(String[]::new);
        process = JavaProcess.start(Shop.class, log(), arguments);
    }

    void awaitReady() throws Exception {
        Eventually.holds(Shop.READY + "; see " + log(), Deployment.TIMEOUT, () -> {
            Eventually.pass(POLL_MILLIS);
            String output = Files.readString(log());
            assertThat(process.isAlive()).as("the shop is running:%n%s", output).isTrue();
            return output.contains(Shop.READY);
        });
    }

    /** A request that hangs fails the test. */
    Response place(Order order) {
        try {
            return JSON.readValue(send(request("orders").header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(order)))), Response.class);
        } catch (HttpTimeoutException | JacksonException | InterruptedException e) {
            throw new AssertionError(order + " did not complete; see " + log(), e);
        } catch (IOException e) {
            return new Response(Response.Type.NONE, e.toString());
        }
    }

    int threadsAwaitingConnection() throws IOException, InterruptedException {
        return Integer.parseInt(send(request("waiting")));
    }

    void sigkill() {
        assertThat(process.isAlive()).as("the shop is running; see %s", log()).isTrue();
        process.destroyForcibly().onExit().join();
    }

    void startAgain() throws Exception {
        restarts++;
        process = JavaProcess.start(Shop.class, log(), arguments);
        awaitReady();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + path))
                .header("Accept", "application/json").timeout(Deployment.TIMEOUT);
    }

    private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s; see %s", response.body(), log()).isEqualTo(200);
        return response.body();
    }

    private Path log() {
        return directory.resolve("shop-" + port + "-" + restarts + ".log");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        http.shutdownNow();
    }
}
