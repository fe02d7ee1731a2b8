package io.holdfast.node.seata;

import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.ClientFactoryBuilder;
import com.linecorp.armeria.client.UnprocessedRequestException;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import io.holdfast.auth.AccessToken;
import io.holdfast.node.cluster.ClusterPart;
import io.holdfast.node.cluster.GroupHeaders;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.seata.Cluster;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Reaches the other nodes on their API ports, with the token and the TLS of the cluster. Thread-safe. */
final class RelayClient implements Cluster, AutoCloseable {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration PING_INTERVAL = Duration.ofSeconds(2);
    /** Longer than a phase 2 call. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(17);

    private record SentRequest(String leader, HttpResponse response) {}

    private final ClusterPart cluster;
    private final @Nullable AccessToken token;
    private final ClientFactory factory;
    private final Map<URI, WebClient> clients = new ConcurrentHashMap<>();
    private final Set<SentRequest> requests = ConcurrentHashMap.newKeySet();

    RelayClient(ClusterPart cluster, @Nullable AccessToken token) {
        this.cluster = cluster;
        this.token = token;
        ClientFactoryBuilder builder = ClientFactory.builder().connectTimeout(CONNECT_TIMEOUT)
                .pingInterval(PING_INTERVAL);
        X509TrustManager trust = cluster.config().trust();
        if (trust != null) {
            builder.tlsCustomizer(tls -> tls.trustManager(trust));
        }
        factory = builder.build();
        followLeader();
    }

    /** A leader that is frozen or cut off would otherwise hold its requests until their clients give up. */
    private void followLeader() {
        CompletableFuture<Void> change = cluster.leadership().change();
        String leader = leader();
        requests.stream().filter(sent -> !sent.leader().equals(leader)).forEach(sent -> sent.response().abort());
        var unused = change.thenRun(this::followLeader);
    }

    @Override
    public String self() {
        return cluster.config().node();
    }

    @Override
    public @Nullable String leader() {
        return cluster.leader();
    }

    @Override
    public List<String> others() {
        return cluster.members().others().stream().map(ClusterConfig.Member::id).toList();
    }

    @Override
    public CompletableFuture<byte[]> send(String node, Relay relay, byte[] body) {
        ClusterConfig.Member member = cluster.members().find(node).orElse(null);
        if (member == null) {
            return CompletableFuture.failedFuture(new NotSentException("node " + node + " is no member"));
        }
        RequestHeadersBuilder headers = RequestHeaders.builder(HttpMethod.POST, RelayEndpoints.path(relay));
        GroupHeaders.address(headers, node, cluster.group().get());
        if (token != null) {
            headers.set(HttpHeaderNames.AUTHORIZATION, token.bearer());
        }
        HttpResponse response = clients.computeIfAbsent(member.api(), this::client).execute(headers.build(),
                HttpData.wrap(body));
        SentRequest sent = new SentRequest(node, response);
        if (relay == Relay.REQUEST) {
            requests.add(sent);
        }
        return response.aggregate().handle((whole, failure) -> {
            requests.remove(sent);
            if (failure == null) {
                return bodyOf(node, whole);
            }
            throw failure instanceof UnprocessedRequestException
                    ? new NotSentException("node " + node + " is unreachable")
                    : new CompletionException(failure);
        });
    }

    private static byte[] bodyOf(String node, AggregatedHttpResponse response) {
        if (response.status().equals(HttpStatus.OK)) {
            return response.content().array();
        }
        if (response.status().equals(HttpStatus.NOT_FOUND)) {
            throw new NotSentException("node " + node + " is starting, or runs without --seata");
        }
        String why = "node " + node + " responded with " + response.status().code() + ": " + response.contentUtf8();
        throw response.status().isClientError() ? new NotSentException(why) : new IllegalStateException(why);
    }

    private WebClient client(URI api) {
        return WebClient.builder(api).factory(factory).responseTimeout(RESPONSE_TIMEOUT).writeTimeoutMillis(0).build();
    }

    @Override
    public void close() {
        var unused = factory.closeAsync();
    }
}
