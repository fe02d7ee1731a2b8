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
import io.holdfast.admission.settings.JwtSettings;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.Settings;
import io.holdfast.auth.Role;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestTokens;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class CommandAuditTest {

    private static final String PAUSE = "/api/v1/transactions/g1/operator/pause";
    private static final String BY_ANN = "{\"actor\":\"ann\",\"reason\":\"incident\"}";

    private final LiveSettings settings = new LiveSettings(TestTokens.settings());
    @AutoClose
    private final TestServer server = TestServer.secured(settings);
    @AutoClose
    private final AuditCapture audit = new AuditCapture();

    private Transaction begin(String gid) {
        server.post("/api/v1/transactions", "{\"gid\":\"" + gid + "\"}", as("service"));
        return Objects.requireNonNull(server.coordinator.peek(gid).join());
    }

    private String trailActor() {
        return server.get("/api/v1/transactions/g1", as("viewer")).json().at("/audit/0/actor").asText();
    }

    @Test
    @Tag("nightly")
    void twoHundredCommandsInTwentySecondsHalfOfThemRefusedWriteThreeHundredLines() {
        begin("g1");
        for (int i = 0; i < 200; i++) {
            long nextNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(100);
            assertThat(server.post(PAUSE, BY_ANN, as(i % 2 == 0 ? "operator" : "viewer")).status())
                    .isEqualTo(i % 2 == 0 ? 200 : 403);
            eventually(() -> System.nanoTime() - nextNanos >= 0);
        }
        assertThat(audit.lines.stream().collect(
                Collectors.groupingBy(line -> line.get("token") + " " + line.get("result"), Collectors.counting())))
                .isEqualTo(Map.of("operator started", 100L, "operator ok", 100L, "viewer refused", 100L));
        assertThat(audit.lines.toString()).doesNotContainPattern("[0-9a-f]{64}").doesNotContain(TestServer.TOKEN);
    }

    @Test
    void batchIsOneCommandAndTheTrailNamesTokenAndActor() {
        server.coordinator.lists(new Page(List.of(begin("g1"), begin("g2")), ""));
        server.post("/api/v1/operator/pause",
                BY_ANN.replace("}", ",\"dryRun\":false,\"filter\":{\"states\":[\"TRYING\"]}}"), as("operator"));

        assertThat(audit.lines).hasSize(2).allSatisfy(line -> {
            assertThat(line).containsAllEntriesOf(Map.of("token", "operator", "actor", "ann", "command", "pause",
                    "reason", "incident", "address", "127.0.0.1"));
            assertThat(line.get("gids")).contains("g1", "g2");
        });
        assertThat(trailActor()).isEqualTo("operator/ann");
    }

    @Test
    void auditsCancellationsDenialsAndServerWideCommandsButNotServices() {
        begin("g1");
        for (String token : List.of("service", "operator")) {
            server.post("/api/v1/transactions/g1/decision", "{\"decision\":\"cancel\"}", as(token));
        }
        server.post("/api/v1/transactions", "{\"gid\":\"zeta:1\"}", as("acme-service"));
        server.get("/api/dtmsvr/all?gid=x");
        server.post("/api/v1/migration/gid-case", "{\"ignored\":true}", as("operator"));

        eventually(() -> audit.lines.size() >= 6);
        assertThat(audit.lines).map(line -> line.get("command") + " " + line.get("result")).containsExactly(
                "cancel started", "cancel ok",
                "begin refused", "GET /api/dtmsvr/all refused", "POST /api/v1/migration/gid-case started",
                "POST /api/v1/migration/gid-case ok");
        assertThat(server.get("/metrics", as("viewer")).text()).contains(
                "holdfast_access_denied_total{code=\"forbidden\"} 1.0",
                "holdfast_access_denied_total{code=\"unauthenticated\"} 1.0");
    }

    @Test
    void subjectOfAJwtReplacesTheClaimedActor() throws Exception {
        ECKey key = new ECKeyGenerator(Curve.P_256).generate();
        SignedJWT jwt = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256),
                JWTClaimsSet.parse(Map.of("iss", "idp", "aud", "holdfast",
                        "sub", "bob", "role", "ops", "exp", Instant.now().getEpochSecond() + 600)));
        jwt.sign(new ECDSASigner(key));
        String[] bearer = {"authorization", "Bearer " + jwt.serialize()};
        try (Server provider = Server.builder().http(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                .service("/keys", (context, request) -> HttpResponse.of(new JWKSet(key).toString())).build()) {
            provider.start().join();
            settings.update(new Settings(settings.current().tenants(), settings.current().tokens(), List.of(), Map.of(),
                    List.of(),
                    new JwtSettings("idp", "holdfast",
                            URI.create("http://127.0.0.1:" + provider.activeLocalPort() + "/keys"), "role", null,
                            Map.of("ops", Role.OPERATOR))));
            begin("g1");
            eventually(() -> server.post(PAUSE, BY_ANN, bearer).status() == 200);

            // A login proxy adds the JWT to every request that has its cookie.
            assertThat(server.post(PAUSE, BY_ANN, bearer[0], bearer[1], "cookie", "proxy=1").status()).isEqualTo(403);
            assertThat(server.get("/api/v1/session", bearer[0], bearer[1], "sec-fetch-site", "cross-site").status())
                    .isEqualTo(403);
            assertThat(
                    server.get("/api/v1/session", bearer[0], bearer[1], "cookie", "proxy=1", "x-holdfast-console", "1")
                            .json().path("authentication").asText())
                    .isEqualTo("jwt");
        }
        assertThat(audit.lines.getLast()).containsEntry("actor", "bob");
        assertThat(trailActor()).isEqualTo("jwt/bob");
    }

    @Test
    void actorOfAConsoleSessionReplacesTheClaimedActor() {
        String signIn = "{\"actor\":\"eve\",\"token\":\"" + TestServer.TOKEN + "\"}";
        String cookie = server.post("/api/v1/session", signIn).response().headers().allValues("set-cookie").getFirst();
        assertThat(audit.lines.getLast()).containsEntry("command", "sign-in").containsEntry("actor", "eve");
        begin("g1");

        server.post(PAUSE, BY_ANN, "cookie", cookie.split(";", 2)[0], "x-holdfast-console", "1");

        assertThat(audit.lines.getLast()).containsEntry("command", "pause").containsEntry("actor", "eve");
    }
}
