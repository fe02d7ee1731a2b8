package io.holdfast.move.route;

import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.RequestOptions;
import com.linecorp.armeria.client.UnprocessedRequestException;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.ExchangeType;
import com.linecorp.armeria.common.HttpMethod;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** One address of an engine. Thread-safe. */
final class Node {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    /** A query returns all payloads of a transaction, twice and in Base64. */
    private static final int MAX_RESPONSE_BYTES = 8 * RouteServer.MAX_BODY_BYTES;

    private final URI url;
    private final ClientFactory factory;
    private final ForwardedHeaders headers;
    private final WebClient http;
    private volatile @Nullable WebClient grpc;

    /** @param servesGrpc whether this port is known to serve gRPC; otherwise the port is detected on first use */
    Node(URI url, boolean servesGrpc, ClientFactory factory, ForwardedHeaders headers) {
        this.url = url;
        this.factory = factory;
        this.headers = headers;
        http = client("h1", url.getRawAuthority() + url.getRawPath());
        grpc = servesGrpc ? client("h2", url.getRawAuthority()) : null;
    }

    private WebClient client(String version, String address) {
        return WebClient.builder(version + (url.getScheme().equals("https") ? "://" : "c://") + address)
                .factory(factory).maxResponseLength(MAX_RESPONSE_BYTES).build();
    }

    /** Sends a request once. */
    Reply send(Protocol protocol, AggregatedHttpRequest request, Duration timeout) {
        WebClient client = protocol instanceof Protocol.Grpc ? grpcClient() : http;
        return client == null
                ? Reply.unreachable(protocol, "no response from " + url
                        + " over gRPC, on its port or the next one; if it uses another port, set grpc in move.yaml")
                : send(client, protocol, request, timeout);
    }

    private Reply send(WebClient client, Protocol protocol, AggregatedHttpRequest request, Duration timeout) {
        AggregatedHttpRequest forwarded = AggregatedHttpRequest
                .of(headers.request(request.headers(), protocol instanceof Protocol.Grpc), request.content());
        try {
            return Reply.of(protocol,
                    client.execute(forwarded.toHttpRequest(),
                            RequestOptions.builder().responseTimeout(timeout).exchangeType(ExchangeType.UNARY).build())
                            .aggregate().join());
        } catch (CompletionException e) {
            return e.getCause() instanceof UnprocessedRequestException
                    ? Reply.unreachable(protocol, "no response from " + url)
                    : Reply.lost(protocol, url.toString());
        }
    }

    boolean hasGrpc() {
        WebClient client = grpcClient();
        return client != null && servesGrpc(client);
    }

    private @Nullable WebClient grpcClient() {
        WebClient client = grpc;
        if (client == null) {
            client = detectGrpc();
            if (client != null) {
                grpc = client;
            }
        }
        return client;
    }

    /** Holdfast serves gRPC on its HTTP port, and dtm by default on the next one. The probes change no state. */
    private @Nullable WebClient detectGrpc() {
        WebClient same = client("h2", url.getRawAuthority());
        if (servesGrpc(same)) {
            return same;
        }
        if (url.getPort() < 0 || !servesRest(http)) {
            return null;
        }
        String neighbor = url.getHost() + ":" + (url.getPort() + 1);
        // A port that also serves the REST API belongs to another coordinator. These probes carry no token.
        WebClient next = client("h2", neighbor);
        Node anonymous = new Node(url, false, factory, ForwardedHeaders.ANONYMOUS);
        return anonymous.servesGrpc(next) && !anonymous.servesRest(next) ? next : null;
    }

    private boolean servesGrpc(WebClient client) {
        return send(client, new Protocol.Grpc(), GrpcFrames.request("NewGid", new byte[0]), PROBE_TIMEOUT)
                .kind() == Reply.Kind.SUCCESS;
    }

    private boolean servesRest(WebClient client) {
        return send(client, new Protocol.Rest(false), AggregatedHttpRequest.of(HttpMethod.GET, Call.REST + "newGid"),
                PROBE_TIMEOUT).kind() == Reply.Kind.SUCCESS;
    }
}
