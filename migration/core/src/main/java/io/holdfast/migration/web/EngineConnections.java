package io.holdfast.migration.web;

import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.ClientFactoryBuilder;
import com.linecorp.armeria.client.RequestOptions;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.ExchangeType;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import io.holdfast.migration.settings.EngineAccess;
import io.holdfast.migration.settings.UpstreamSettings;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** The connection pool for the requests that the proxy forwards to one engine. It also finds the engine's gRPC port. Thread-safe. */
public final class EngineConnections implements AutoCloseable {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    /** A query returns all payloads of a transaction, twice and in Base64, and a request has up to 8 MiB. */
    private static final int MAX_RESPONSE_BYTES = 64 << 20;
    /** The frame of an empty gRPC message consists of zeros. */
    private static final int EMPTY_FRAME_BYTES = 5;

    private final EngineAccess engine;
    private final ClientFactory factory;

    public EngineConnections(EngineAccess engine) {
        this.engine = engine;
        ClientFactoryBuilder builder = ClientFactory.builder().connectTimeout(CONNECT_TIMEOUT);
        X509TrustManager trust = engine.trust();
        if (trust != null) {
            builder.tlsCustomizer(tls -> tls.trustManager(trust));
        }
        factory = builder.build();
    }

    public List<URI> httpNodes() {
        return engine.settings().engines().stream().map(URI::create).toList();
    }

    /** Returns the configured gRPC addresses; empty if the HTTP nodes have to be used. */
    public List<URI> grpcNodes() {
        String scheme = httpNodes().getFirst().getScheme();
        return engine.settings().grpc().stream().map(address -> URI.create(scheme + "://" + address)).toList();
    }

    public WebClient http(URI node) {
        return client("h1", node, node.getRawAuthority() + node.getRawPath());
    }

    public WebClient grpc(URI node) {
        return client("h2", node, node.getRawAuthority());
    }

    private WebClient client(String version, URI node, String address) {
        return WebClient.builder(version + (node.getScheme().equals("https") ? "://" : "c://") + address)
                .factory(factory).maxResponseLength(MAX_RESPONSE_BYTES).build();
    }

    /** Returns whether the engine responds over gRPC, at a configured or detected address. */
    public boolean servesGrpc() {
        if (!grpcNodes().isEmpty() || engine.settings().kind() == UpstreamSettings.Kind.HOLDFAST) {
            return (grpcNodes().isEmpty() ? httpNodes() : grpcNodes()).stream()
                    .anyMatch(node -> servesGrpc(grpc(node), engine.token()));
        }
        return httpNodes().stream().map(this::detectGrpc)
                .anyMatch(client -> client != null && servesGrpc(client, engine.token()));
    }

    /** Holdfast serves gRPC on its HTTP port, and dtm by default on the next one. The probes change no state. */
    public @Nullable WebClient detectGrpc(URI node) {
        WebClient same = grpc(node);
        if (servesGrpc(same, engine.token())) {
            return same;
        }
        if (node.getPort() < 0 || !servesRest(http(node), engine.token())) {
            return null;
        }
        // A port that also serves the REST API belongs to another coordinator. These probes carry no token.
        WebClient next = client("h2", node, node.getHost() + ":" + (node.getPort() + 1));
        return servesGrpc(next, "") && !servesRest(next, "") ? next : null;
    }

    private static boolean servesGrpc(WebClient client, String token) {
        return probe(client, token,
                RequestHeaders.builder(HttpMethod.POST, "/dtmgimp.Dtm/NewGid").add("content-type", "application/grpc")
                        .add("te", "trailers"),
                HttpData.wrap(new byte[EMPTY_FRAME_BYTES]))
                .filter(response -> response.trailers().get("grpc-status", response.headers().get("grpc-status", ""))
                        .equals("0"))
                .isPresent();
    }

    private static boolean servesRest(WebClient client, String token) {
        return probe(client, token, RequestHeaders.builder(HttpMethod.GET, "/api/dtmsvr/newGid"), HttpData.empty())
                .filter(response -> response.status().equals(HttpStatus.OK)).isPresent();
    }

    private static Optional<AggregatedHttpResponse> probe(WebClient client, String token,
            RequestHeadersBuilder headers, HttpData body) {
        if (!token.isEmpty()) {
            headers.set(HttpHeaderNames.AUTHORIZATION, "Bearer " + token);
        }
        try {
            return Optional.of(send(client, AggregatedHttpRequest.of(headers.build(), body), PROBE_TIMEOUT));
        } catch (CompletionException e) {
            return Optional.empty();
        }
    }

    /** @throws CompletionException if no complete response arrives in time */
    public static AggregatedHttpResponse send(WebClient client, AggregatedHttpRequest request, Duration timeout) {
        return client.execute(request.toHttpRequest(),
                RequestOptions.builder().responseTimeout(timeout).exchangeType(ExchangeType.UNARY).build())
                .aggregate().join();
    }

    @Override
    public void close() {
        factory.close();
    }
}
