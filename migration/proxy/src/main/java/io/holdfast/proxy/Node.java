package io.holdfast.proxy;

import com.linecorp.armeria.client.UnprocessedRequestException;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import io.holdfast.migration.web.EngineConnections;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** One address of an engine. Thread-safe. */
final class Node {

    private final URI url;
    private final EngineConnections connections;
    private final ForwardedHeaders headers;
    private final WebClient http;
    private volatile @Nullable WebClient grpc;

    /** @param servesGrpc whether this port is known to serve gRPC; otherwise the port is detected on first use */
    Node(URI url, boolean servesGrpc, EngineConnections connections, ForwardedHeaders headers) {
        this.url = url;
        this.connections = connections;
        this.headers = headers;
        http = connections.http(url);
        grpc = servesGrpc ? connections.grpc(url) : null;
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
            return Reply.of(protocol, EngineConnections.send(client, forwarded, timeout));
        } catch (CompletionException e) {
            return e.getCause() instanceof UnprocessedRequestException
                    ? Reply.unreachable(protocol, "no response from " + url)
                    : Reply.lost(protocol, url.toString());
        }
    }

    private @Nullable WebClient grpcClient() {
        WebClient client = grpc;
        if (client == null) {
            client = connections.detectGrpc(url);
            if (client != null) {
                grpc = client;
            }
        }
        return client;
    }
}
