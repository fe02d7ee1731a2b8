package io.holdfast.node.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AllowList;
import io.holdfast.admission.address.NameResolver;
import io.holdfast.admission.audit.AuditLog;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.auth.AccessToken;
import io.holdfast.core.Limits;
import io.holdfast.delivery.ParticipantRouter;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.EngineOptions.SnapshotOptions;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.ingress.rest.RestEndpoints;
import io.holdfast.node.HttpServer;
import io.holdfast.node.config.ConfigLoader;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.config.WorkersConfig;
import io.holdfast.protocol.Answers;
import io.holdfast.runtime.trace.Tracing;
import io.holdfast.testkit.openapi.OpenApiContract;
import io.holdfast.testkit.server.RecordingCoordinator;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A server on a free port with a recording engine, and a client for it. */
public final class TestServer implements AutoCloseable {

    public static final int MAX_REQUEST_BYTES = 4 << 20;
    public static final String TOKEN = "correct-horse-battery";
    public static final int DRAIN_MILLIS = 5_000;

    public static final OpenApiContract CONTRACT = new OpenApiContract(document());

    public final RecordingCoordinator coordinator = new RecordingCoordinator();
    /** Workers are required: nothing is called in the process of the test. */
    public final ParticipantRouter workers = new ParticipantRouter((call, whenDone) -> {
        throw new AssertionError("called without a worker");
    }, true);
    public final HttpServer server;
    public final AuditLog audit = new AuditLog(InstantSource.system());
    private final ServerMetrics metrics = new ServerMetrics();
    private final AddressGuard guard = new AddressGuard(AllowList.parse(List.of("127.0.0.0/8", "listed.example")),
            NAMES);
    private final HttpClient client = HttpClient.newHttpClient();

    private static String document() {
        try (InputStream in = Objects.requireNonNull(RestEndpoints.class.getResourceAsStream("openapi.json"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Knows two names: one that points to loopback, one that does not. */
    private static final NameResolver NAMES = host -> switch (host) {
        case "inside.example" -> List.of(InetAddress.ofLiteral("127.0.0.5"));
        case "outside.example" -> List.of(InetAddress.ofLiteral("10.1.2.3"));
        default -> throw new UnknownHostException(host);
    };

    /** What came back. */
    public record Answer(int status, String text, HttpResponse<String> response) {

        public JsonNode json() {
            try {
                return Answers.JSON.readTree(text);
            } catch (IOException e) {
                throw new UncheckedIOException(text, e);
            }
        }

        public String message() {
            return json().path("message").asText();
        }
    }

    private TestServer(@Nullable AccessToken token, int drainMillis, WorkersConfig workersConfig) {
        this(new ServerConfig(Path.of("unused"), "127.0.0.1", 0, AllowList.LOOPBACK, token, null,
                false, Limits.DEFAULT, SnapshotOptions.DEFAULT, MAX_REQUEST_BYTES, drainMillis, null, null,
                workersConfig));
    }

    private TestServer(ServerConfig config) {
        this(config, LiveSettings.NONE);
    }

    private TestServer(ServerConfig config, LiveSettings settings) {
        server = new HttpServer(config, metrics, guard, workers, Tracing.DISABLED, settings, audit);
        server.start();
    }

    /** One that takes requests. */
    public static TestServer ready() {
        return ready(DRAIN_MILLIS);
    }

    /** One that takes requests and, when it stops, gives them so long. */
    public static TestServer ready(int drainMillis) {
        return serving(new TestServer(null, drainMillis, WorkersConfig.NONE));
    }

    /** A ready server that is configured with {@code --paused}. */
    public static TestServer paused() {
        return serving(new TestServer(null, DRAIN_MILLIS, new WorkersConfig(false, 0, 0, 1, true, 1, 0)));
    }

    /** A ready server with a real core that requires {@link #TOKEN}, except from the network. */
    public static TestServer trusting(String network, Map<Setting, List<String>> more) {
        Map<Setting, List<String>> options = new EnumMap<>(Map.of(Setting.PORT, List.of("0"), Setting.TOKEN,
                List.of(TOKEN), Setting.TRUSTED_NETWORKS, List.of(network)));
        options.putAll(more);
        TestServer started = new TestServer(ConfigLoader.load(null, options));
        var unused = started.coordinator.runsCore();
        return serving(started);
    }

    /** A ready server with a real core that accepts {@link #TOKEN} and the tokens of the settings. */
    public static TestServer secured(LiveSettings settings) {
        TestServer started = new TestServer(
                ConfigLoader.load(null, Map.of(Setting.PORT, List.of("0"), Setting.TOKEN, List.of(TOKEN))), settings);
        var unused = started.coordinator.runsCore();
        return serving(started);
    }

    /** With named tokens and a real engine. */
    public static TestServer secured(LiveSettings settings, Coordinator engine) {
        TestServer started = new TestServer(
                ConfigLoader.load(null, Map.of(Setting.PORT, List.of("0"), Setting.TOKEN, List.of(TOKEN))), settings);
        started.server.serve(engine, registry -> {
        });
        return started;
    }

    private static TestServer serving(TestServer started) {
        started.server.serve(started.coordinator, registry -> {
        });
        return started;
    }

    /** One whose engine is not there yet. */
    public static TestServer starting(@Nullable AccessToken token) {
        return new TestServer(token, DRAIN_MILLIS, WorkersConfig.NONE);
    }

    public Answer get(String path, String... headers) {
        return send(request(path, headers).GET());
    }

    public Answer post(String path, String body, String... headers) {
        return send(request(path, headers).POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    /** POST to an endpoint of dtm. */
    public Answer dtm(String endpoint, String body, String... headers) {
        return post("/api/dtmsvr/" + endpoint, body, headers);
    }

    public HttpRequest.Builder request(String path, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server.url() + path))
                .version(HttpClient.Version.HTTP_1_1).timeout(Duration.ofSeconds(20));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return request;
    }

    public Answer send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            holdAgainstTheDocument(response);
            return new Answer(response.statusCode(), response.body(), response);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Whatever a test is about, the answer must be one that the OpenAPI document describes. */
    private static void holdAgainstTheDocument(HttpResponse<String> response) {
        if (!response.request().method().equals("HEAD")) {
            assertThat(CONTRACT.problems(response.request().method(), response.uri().getRawPath(),
                    response.statusCode(), response.headers().firstValue("content-type").orElse(""), response.body()))
                    .as("%s %s: %s", response.uri(), response.statusCode(), response.body()).isEmpty();
        }
    }

    @Override
    public void close() {
        client.close();
        server.close();
        guard.close();
        metrics.close();
    }
}
