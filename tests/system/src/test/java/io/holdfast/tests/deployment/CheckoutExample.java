package io.holdfast.tests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.components.FreePort;
import io.holdfast.tests.process.Eventually;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs examples/checkout with its own script, on free ports. */
final class CheckoutExample implements AutoCloseable {

    static final Path DIRECTORY = DeploymentFiles.ROOT.resolve("examples/checkout");

    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(20);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();

    private static boolean built;

    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<String, String> environment;
    private final Path output;
    private @Nullable Process script;

    enum Component {
        COORDINATOR, ORDER, STOCK, PAYMENT
    }

    record Response(int status, JsonNode body) {}

    CheckoutExample(Path scratch, Map<String, String> settings) throws IOException {
        Path data = Files.createTempDirectory(scratch, "checkout data");
        output = data.resolve("run.log");
        environment = new HashMap<>(settings);
        environment.put("CHECKOUT_DATA", data.toString());
        environment.put("HOLDFAST_MAVEN_ARGS", PrivateRepository.option(scratch));
        for (Component component : Component.values()) {
            environment.put(component + "_PORT", Integer.toString(FreePort.choose()));
        }
    }

    /** Only the first start in this JVM builds the example. */
    void start() throws Exception {
        ProcessBuilder builder = new ProcessBuilder(DIRECTORY.resolve("run").toString()).redirectErrorStream(true)
                .redirectOutput(output.toFile());
        if (built) {
            builder.command().add("--skip-build");
        }
        builder.environment().putAll(environment);
        Process started = builder.start();
        script = started;
        Eventually.holds("the example starts", BUILD_TIMEOUT,
                () -> started.waitFor(Duration.ofSeconds(1)) || Files.readString(output).contains("Ready."));
        assertThat(Files.readString(output)).contains("Ready.");
        built = true;
    }

    String address(Component component) {
        return "127.0.0.1:" + environment.get(component + "_PORT");
    }

    Response createCart(String customer, Map<String, Integer> items) throws IOException, InterruptedException {
        return post("/carts", JSON.writeValueAsString(Map.of("customer", customer, "items", items)));
    }

    Response checkOut(Response cart) throws IOException, InterruptedException {
        assertThat(cart.status()).as("%s", cart).isEqualTo(201);
        return post("/carts/" + cart.body().path("id").asText() + "/checkout", "");
    }

    private Response post(String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://" + address(Component.ORDER) + path))
                        .timeout(TIMEOUT).header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body)).build(),
                HttpResponse.BodyHandlers.ofString());
        return new Response(response.statusCode(), JSON.readTree(response.body()));
    }

    /** Signals only the script, which must stop everything that it started. */
    void stop() throws Exception {
        if (script != null) {
            List<ProcessHandle> children = script.descendants().toList();
            script.destroy();
            assertThat(script.waitFor(TIMEOUT)).as("the script ends").isTrue();
            assertThat(children).noneMatch(ProcessHandle::isAlive);
        }
    }

    /** Sends SIGKILL to the coordinator and all services. */
    void kill() throws InterruptedException {
        if (script != null) {
            script.descendants().forEach(ProcessHandle::destroyForcibly);
            assertThat(script.waitFor(TIMEOUT)).as("the script ends").isTrue();
        }
    }

    @Override
    public void close() throws InterruptedException {
        http.shutdownNow();
        kill();
    }
}
