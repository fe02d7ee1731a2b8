package io.holdfast.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.linecorp.armeria.client.BlockingWebClient;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.Server;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.auth.Principal;
import io.holdfast.core.Command;
import io.holdfast.engine.group.GroupId;
import io.holdfast.ingress.http.RawHttp;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestTokens;
import io.holdfast.rpc.dtm.DtmGrpc;
import io.holdfast.rpc.dtm.DtmProto;
import io.holdfast.rpc.v1.ClientFrame;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.Ping;
import io.holdfast.rpc.v1.ServerFrame;
import io.holdfast.rpc.v1.StreamRequest;
import io.holdfast.runtime.Leadership;
import io.holdfast.testkit.tls.TestAuthority;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients and nodes all connect from 127.0.0.1; each server either trusts that address or does not. */
class TrustedPeersTest {

    private static final String HERE = "127.0.0.1";
    private static final String ELSEWHERE = "10.0.0.0/8";
    private static final String BEARER = "Bearer " + TestServer.TOKEN;
    private static final String TCC = "{\"gid\":\"g1\",\"trans_type\":\"tcc\"}";

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    private record FixedLeader(Leadership.Place place) implements Leadership {
        @Override
        public CompletableFuture<Void> change() {
            return new CompletableFuture<>();
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T closing(T resource) {
        resources.push(resource);
        return resource;
    }

    private TestServer trusting(String network) {
        return closing(TestServer.trusting(network, Map.of()));
    }

    private static TestServer follow(TestServer node, String leaderUrl) {
        GroupId group = GroupId.random();
        Leadership leader = new FixedLeader(new Leadership.Place.There("n2", URI.create(leaderUrl)));
        ClusterConfig config = new ClusterConfig("n1",
                List.of(ClusterConfig.Member.parse("n1 127.0.0.1:1 " + node.server.url()),
                        ClusterConfig.Member.parse("n2 127.0.0.1:2 " + leaderUrl),
                        ClusterConfig.Member.parse("n3 127.0.0.1:3 http://127.0.0.1:4")));
        node.server.join(new ClusterPart(config, new CurrentMembers(config), leader, () -> 1, () -> Standing.MEMBER,
                new NoSnapshots(), new NoChanges(), () -> null,
                new GroupView("n1", leader, () -> NodeReport.NOTHING, () -> group, null, null), () -> group));
        return node;
    }

    private ManagedChannel plaintextChannel(TestServer server) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(HERE, server.server.port()).usePlaintext().build();
        resources.push(channel::shutdownNow);
        return channel;
    }

    private void prepareOverGrpc(TestServer server) {
        var unused = DtmGrpc.newBlockingStub(plaintextChannel(server))
                .prepare(DtmProto.DtmRequest.newBuilder().setGid("g2").setTransType("tcc").build());
    }

    private ServerFrame pingOverStream(TestServer server) throws Exception {
        CompletableFuture<ServerFrame> reply = new CompletableFuture<>();
        CoordinatorGrpc.newStub(plaintextChannel(server)).connect(new StreamObserver<>() {
            @Override
            public void onNext(ServerFrame frame) {
                reply.complete(frame);
            }

            @Override
            public void onError(Throwable failure) {
                reply.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                reply.cancel(false);
            }
        }).onNext(ClientFrame.newBuilder().addRequests(StreamRequest.newBuilder().setPing(Ping.getDefaultInstance()))
                .build());
        return reply.get(20, TimeUnit.SECONDS);
    }

    @Test
    void trustedPeerRunsTransactionsThroughAFollower() throws Exception {
        TestServer leader = trusting(ELSEWHERE);
        TestServer follower = follow(trusting(HERE), leader.server.url());
        assertThat(follower.dtm("prepare", TCC).status()).isEqualTo(200);
        assertThat(follower.post("/api/v1/transactions", "{}").status()).isEqualTo(201);
        assertThat(follower.post("/api/json-rpc", "{\"jsonrpc\":\"2.0\",\"id\":\"1\",\"method\":\"newGid\"}").json()
                .path("result").has("gid")).isTrue();
        prepareOverGrpc(follower);
        assertThat(pingOverStream(follower).getReplies(0).hasPong()).isTrue();
        assertThat(follower.dtm("forceStop", TCC).status()).isEqualTo(401);
        assertThat(leader.coordinator.commands()).hasSize(3);
        assertThat(follower.coordinator.commands()).isEmpty();
    }

    @Test
    @Tag("extended")
    void namedTokenKeepsItsIdentityBehindAFollowerAndFailsAtALeaderWithoutRoles() {
        LiveSettings settings = new LiveSettings(TestTokens.settings());
        TestServer leader = closing(TestServer.secured(settings));
        TestServer follower = follow(closing(TestServer.secured(settings)), leader.server.url());
        assertThat(follower.dtm("prepare", TCC, TestTokens.as("acme-service")).status()).isEqualTo(403);
        assertThat(follower.dtm("prepare", TCC, TestTokens.as("service")).status()).isEqualTo(200);
        assertThat(leader.coordinator.only(Command.Begin.class).attributes().label(Principal.SERVICE_LABEL))
                .isEqualTo("service");

        TestServer upgraded = follow(closing(TestServer.secured(settings)), trusting(HERE).server.url());
        assertThat(upgraded.dtm("prepare", TCC, TestTokens.as("service")).status()).isEqualTo(401);
        assertThat(upgraded.dtm("prepare", TCC, "authorization", BEARER).status()).isEqualTo(200);
    }

    @Test
    void followerLendsNeitherItsAddressNorItsToken() {
        TestServer leader = trusting(HERE);
        for (TestServer follower : List.of(trusting(ELSEWHERE), closing(TestServer.ready()))) {
            follow(follower, leader.server.url());
            assertThat(follower.dtm("prepare", TCC, "holdfast-trusted-peer", HERE).status()).isEqualTo(401);
            assertThatThrownBy(() -> prepareOverGrpc(follower)).hasMessageContaining("UNAUTHENTICATED");
            assertThatThrownBy(() -> pingOverStream(follower)).hasMessageContaining("UNAUTHENTICATED");
        }
        assertThat(leader.coordinator.commands()).isEmpty();
    }

    @Test
    void leaderThatKnowsOnlyBearerTokensReceivesOnlyAdmittedRequests() {
        List<String> received = new CopyOnWriteArrayList<>();
        Server leader = Server.builder().http(new InetSocketAddress(InetAddress.ofLiteral(HERE), 0))
                .serviceUnder("/", (context, request) -> {
                    received.add(request.headers().get("authorization") + " " + context.path() + " "
                            + context.queryParam("gid"));
                    return HttpResponse.of(200);
                }).build();
        leader.start().join();
        resources.push(() -> {
            var unused = leader.stop();
        });
        BlockingWebClient client = BlockingWebClient
                .of(follow(trusting(HERE), "http://127.0.0.1:" + leader.activeLocalPort()).server.url());
        String basic = "Basic "
                + Base64.getEncoder().encodeToString(("orders:" + TestServer.TOKEN).getBytes(StandardCharsets.UTF_8));

        assertThat(client.get("/api/dtmsvr/query?gid=a%26b%2B%25%23+c").status().code()).isEqualTo(200);
        assertThat(client.get("/api/dtmsvr/all").status().code()).isEqualTo(401);
        assertThat(client.get("/api/v1/transactions/").status().code()).isEqualTo(401);
        assertThat(
                client.prepare().get("/api/dtmsvr/all?gid=x").header("authorization", basic).execute().status().code())
                .isEqualTo(200);
        assertThat(received).containsExactly(BEARER + " /api/dtmsvr/query a&b+%# c", BEARER + " /api/dtmsvr/all x");
    }

    @Test
    @Tag("extended")
    void tlsPortAcceptsPlaintextOnlyIfEnabledAndOnlyFromTrustedPeers(@TempDir Path directory) throws Exception {
        TestAuthority authority = TestAuthority.create(directory);
        TestAuthority.Identity identity = authority.sign("n1", "ip:" + HERE);
        Map<Setting, List<String>> options = new EnumMap<>(Map.of(Setting.TLS_CERTIFICATE,
                List.of(identity.certificate().toString()), Setting.TLS_KEY, List.of(identity.key().toString())));
        assertThatThrownBy(() -> prepareOverGrpc(closing(TestServer.trusting(HERE, options))))
                .hasMessageContaining("UNAVAILABLE");

        options.put(Setting.TRUSTED_PLAINTEXT, List.of("true"));
        assertThatThrownBy(() -> prepareOverGrpc(closing(TestServer.trusting(ELSEWHERE, options))))
                .hasMessageContaining("127.0.0.1 is not in a trusted network");
        TestServer server = closing(TestServer.trusting(HERE, options));
        prepareOverGrpc(server);
        assertThat(server.coordinator.commands()).hasSize(1);

        JdkSslContext tls = (JdkSslContext) SslContextBuilder.forClient().sslProvider(SslProvider.JDK)
                .trustManager(authority.certificate().toFile()).build();
        Socket encrypted = closing(tls.context().getSocketFactory().createSocket(RawHttp.socket(server.server.port()),
                HERE, server.server.port(), true));
        Socket plain = closing(RawHttp.socket(server.server.port()));
        String authorization = "Authorization: " + BEARER + "\r\n";
        String request = RawHttp.post("/api/dtmsvr/prepare", TCC).replace("Host:", authorization + "Host:");
        // The second request of a connection is eligible for the fast path.
        for (int i = 0; i < 2; i++) {
            RawHttp.write(plain, request);
            assertThat(RawHttp.answer(plain)).contains("tokens are accepted only over TLS");
            RawHttp.write(encrypted, request);
            assertThat(RawHttp.answer(encrypted)).startsWith("HTTP/1.1 200");
        }
        RawHttp.write(encrypted, "GET /metrics HTTP/1.1\r\nHost: localhost\r\n" + authorization + "\r\n");
        assertThat(RawHttp.answer(encrypted)).contains("holdfast_http_direct_total 1.0");
    }
}
