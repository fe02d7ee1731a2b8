package io.holdfast.runtime.trace;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AllowList;
import io.holdfast.admission.address.NameResolver;
import io.holdfast.delivery.ParticipantRouter;
import io.holdfast.delivery.participant.HttpParticipants;
import io.holdfast.dtm.DtmCallbacks;
import io.holdfast.engine.StorageException;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.node.HttpServer;
import io.holdfast.node.config.ConfigLoader;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.engine.Nodes;
import io.holdfast.node.engine.RunningEngine;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** A server with a real engine, and an HTTP participant that responds with the status in its path. */
final class TracedServer implements AutoCloseable {

    final Queue<Headers> calls = new ConcurrentLinkedQueue<>();
    final ManagedChannel channel;
    volatile Duration clockOffset = Duration.ZERO;

    private final ServerMetrics metrics = new ServerMetrics();
    private final AddressGuard guard = new AddressGuard(AllowList.parse(AllowList.LOOPBACK), NameResolver.SYSTEM);
    private final HttpParticipants participants = new HttpParticipants(guard, metrics.registry());
    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final com.sun.net.httpserver.HttpServer participant;
    private final Tracing tracing;
    private final RunningEngine engine;
    private final HttpServer server;

    TracedServer(Path data, Map<String, String> environment) throws Exception {
        participant = com.sun.net.httpserver.HttpServer
                .create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        participant.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                calls.add(exchange.getRequestHeaders());
                exchange.sendResponseHeaders(Integer.parseInt(exchange.getRequestURI().getPath().substring(1)), -1);
            }
        });
        participant.start();
        ServerConfig config = ConfigLoader.load(null,
                Map.of(Setting.PORT, List.of("0"), Setting.DATA, List.of(data.toString())));
        ParticipantRouter workers = new ParticipantRouter(participants, false);
        tracing = Tracing.from(environment, metrics.registry(), () -> Instant.now().plus(clockOffset));
        engine = Nodes.start(config, tracing.around(new DtmCallbacks(workers)));
        server = new HttpServer(config, metrics, guard, workers, tracing);
        server.start();
        server.serve(engine.coordinator(), engine.metrics());
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    }

    /** Posts JSON in which {@code '} stands for a quotation mark and {@code @} for the participant's URL. */
    void post(String path, String json, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server.url() + path))
                .header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')
                        .replace("@", "http://127.0.0.1:" + participant.getAddress().getPort() + "/")));
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 202);
    }

    void awaitEnd(String gid) throws Exception {
        assertThat(engine.coordinator().whenFinished(gid).get(20, TimeUnit.SECONDS)).isNotNull();
    }

    long counted(String result) {
        return (long) metrics.registry().get("holdfast.spans").tag("result", result).counter().count();
    }

    @Override
    public void close() throws StorageException {
        channel.shutdownNow();
        try (metrics; tracing; guard; participants; engine; server; client) {
            participant.stop(0);
        }
    }
}
