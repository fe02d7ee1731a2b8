package io.holdfast.admission.access;

import static io.holdfast.node.testing.TestTokens.as;
import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.Server;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.SettingsParser;
import io.holdfast.auth.Role;
import io.holdfast.node.config.ConfigLoader;
import io.holdfast.node.config.Setting;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestTokens;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.ClientFrame;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.Mode;
import io.holdfast.rpc.v1.ServerFrame;
import io.holdfast.rpc.v1.StreamReply;
import io.holdfast.rpc.v1.StreamRequest;
import io.holdfast.rpc.v1.TransactionSummary;
import io.holdfast.rpc.v1.WatchRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RevocationTest {

    private static final Duration LIMIT = Duration.ofSeconds(2);
    private static final StreamRequest BEGIN = StreamRequest.newBuilder()
            .setBegin(BeginRequest.newBuilder().setMode(Mode.MODE_TCC)).build();

    private final LiveSettings settings = new LiveSettings(
            TestTokens.settings(TestTokens.token("orders", Role.SERVICE, null, null)));
    @AutoClose
    private final TestServer server = TestServer.secured(settings);
    private final ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.server.port())
            .usePlaintext().build();

    private static final class Received<T> implements StreamObserver<T> {
        final BlockingQueue<T> messages = new LinkedBlockingQueue<>();
        final CompletableFuture<Status.Code> end = new CompletableFuture<>();

        @Override
        public void onNext(T message) {
            messages.add(message);
        }

        @Override
        public void onError(Throwable failure) {
            end.complete(Status.fromThrowable(failure).getCode());
        }

        @Override
        public void onCompleted() {
            end.complete(Status.Code.OK);
        }

        T next() throws InterruptedException {
            return Objects.requireNonNull(messages.poll(20, TimeUnit.SECONDS));
        }
    }

    private record Connection(StreamObserver<ClientFrame> out, Received<ServerFrame> in) {
        String begin() throws InterruptedException {
            out.onNext(ClientFrame.newBuilder().addRequests(BEGIN).build());
            StreamReply reply = in.next().getReplies(0);
            assertThat(reply.hasStatus()).as("%s", reply).isTrue();
            return reply.getStatus().getGid();
        }
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
    }

    private CoordinatorGrpc.CoordinatorStub stub(String secret) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + secret);
        return CoordinatorGrpc.newStub(channel).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private Connection connect(String secret) throws InterruptedException {
        Received<ServerFrame> in = new Received<>();
        Connection connection = new Connection(stub(secret).connect(in), in);
        connection.begin();
        return connection;
    }

    @Test
    void removingATokenClosesItsStreamsAndNoOthers() throws Exception {
        Connection other = connect(TestTokens.secret("service"));
        Connection own = connect(TestTokens.secret("orders"));
        Received<TransactionSummary> watch = new Received<>();
        stub(TestTokens.secret("orders")).watch(WatchRequest.newBuilder().setGid(own.begin()).build(), watch);
        watch.next();

        settings.update(TestTokens.settings());

        assertThat(own.in().end).succeedsWithin(LIMIT).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(watch.end).succeedsWithin(LIMIT).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(server.post("/api/v1/transactions", "{}", as("orders")).status()).isEqualTo(401);
        assertThat(other.begin()).isNotEmpty();
    }

    @Test
    void pendingRequestIsNotReportedAsRejected() throws Exception {
        Connection own = connect(TestTokens.secret("orders"));
        server.coordinator.answersLater(new CompletableFuture<>());
        own.out().onNext(ClientFrame.newBuilder().addRequests(BEGIN).build());
        eventually(() -> server.coordinator.commands().size() == 2);

        settings.update(TestTokens.settings());

        assertThat(own.in().end).succeedsWithin(LIMIT).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void openStreamFollowsChangedGrants() throws Exception {
        Connection own = connect(TestTokens.secret("orders"));
        settings.update(TestTokens.settings(TestTokens.token("orders", Role.SERVICE, "acme", null)));
        assertThat(own.begin()).startsWith("acme:");
    }

    @Test
    void serverTokenKeepsItsStreamsUntilItsLineIsRemoved() throws Exception {
        String next = "the-next-server-token";
        Connection own = connect(TestServer.TOKEN);
        server.server.renew(ConfigLoader.load(null, Map.of(Setting.TOKEN, List.of(next + "\n" + TestServer.TOKEN))));
        assertThat(own.begin()).isNotEmpty();
        server.server.renew(ConfigLoader.load(null, Map.of(Setting.TOKEN, List.of(next))));
        assertThat(own.in().end).succeedsWithin(LIMIT).isEqualTo(Status.Code.UNAUTHENTICATED);
    }

    @Test
    @Tag("extended")
    void withdrawingASigningKeyClosesItsStreamsAndNoOthers() throws Exception {
        ECKey withdrawn = new ECKeyGenerator(Curve.P_256).keyID("withdrawn").generate();
        ECKey kept = new ECKeyGenerator(Curve.P_256).keyID("kept").generate();
        ECKey added = new ECKeyGenerator(Curve.P_256).keyID("added").generate();
        AtomicReference<JWKSet> keys = new AtomicReference<>(new JWKSet(List.of(withdrawn, kept)));
        try (Server provider = Server.builder().http(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                .service("/", (context, request) -> HttpResponse.of(String.valueOf(keys.get()))).build()) {
            provider.start().join();
            settings.update(SettingsParser.parse("test", """
                    jwt: {issuer: idp, audience: holdfast, jwksUri: "http://127.0.0.1:%s/"}
                    version: 1""".formatted(provider.activeLocalPort())).settings());
            Connection own = connect(acceptedJwt(withdrawn));
            Connection other = connect(acceptedJwt(kept));

            keys.set(new JWKSet(List.of(kept, added)));
            connect(acceptedJwt(added));

            assertThat(own.in().end).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(Status.Code.UNAUTHENTICATED);
            assertThat(other.begin()).isNotEmpty();
        }
    }

    private String acceptedJwt(ECKey key) throws Exception {
        SignedJWT jwt = new SignedJWT(new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(),
                JWTClaimsSet.parse(Map.of("iss", "idp", "aud", "holdfast", "sub", "ann", "role", "operator", "exp",
                        Instant.now().getEpochSecond() + 600)));
        jwt.sign(new ECDSASigner(key));
        eventually(
                () -> server.get("/api/v1/settings", "authorization", "Bearer " + jwt.serialize()).status() == 200);
        return jwt.serialize();
    }
}
