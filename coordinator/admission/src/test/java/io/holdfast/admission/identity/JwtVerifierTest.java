package io.holdfast.admission.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.Settings;
import io.holdfast.admission.settings.SettingsParser;
import io.holdfast.auth.Role;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class JwtVerifierTest {

    private static final long EXPIRY = 1_000_000;

    private final ECKey key = new ECKeyGenerator(Curve.P_256).generate();
    private final HttpServer provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            0);
    private final LiveSettings live = new LiveSettings(Settings.EMPTY);
    private final AtomicLong seconds = new AtomicLong(1_000);
    private final JwtVerifier verifier = new JwtVerifier(live, () -> Instant.ofEpochSecond(seconds.get()));
    private final String valid = sign(claims());
    private volatile String published = new JWKSet(key).toString();

    JwtVerifierTest() throws Exception {
    }

    @BeforeEach
    void start() {
        provider.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(published.getBytes(StandardCharsets.UTF_8));
            }
        });
        provider.start();
        configure("realm.roles");
        await(() -> accepts(valid));
    }

    private void configure(String roleClaim) {
        live.update(SettingsParser.parse("test",
                """
                        tenants: [acme]
                        jwt: {issuer: login, audience: holdfast, jwksUri: "http://127.0.0.1:%s/", roleClaim: "%s", tenantClaim: org}
                        version: 1"""
                        .formatted(provider.getAddress().getPort(), roleClaim))
                .settings());
    }

    @AfterEach
    void stop() {
        verifier.close();
        provider.stop(0);
    }

    @Test
    void claimsIdentifyAPersonUntilTheSectionIsRemoved() throws Exception {
        assertThat(JwtVerifier.isJwt(valid)).isTrue();
        assertThat(verifier.verify(valid))
                .isEqualTo(new Person("ann", Role.OPERATOR, "acme", Instant.ofEpochSecond(EXPIRY + 30)));
        assertThat(verifier.verify(sign(claims().claim("org", "*"))).tenant()).isNull();
        live.update(Settings.EMPTY);
        assertThat(accepts(valid)).isFalse();
    }

    @Test
    void wrongClaimsAndSignaturesAreRefused() throws Exception {
        for (JWTClaimsSet.Builder claims : List.of(claims().issuer("other"), claims().audience("other"),
                claims().subject(null),
                claims().claim("exp", 1), claims().claim("exp", null), claims().claim("nbf", EXPIRY),
                claims().claim("org", null),
                claims().claim("org", "zeta"), claims().claim("realm", Map.of("roles", "admin")))) {
            assertThat(accepts(sign(claims))).as("%s", claims.build()).isFalse();
        }
        assertThat(List.of("ey..", new PlainJWT(claims().build()).serialize(),
                sign(claims(), JWSAlgorithm.HS256, new MACSigner(published)),
                sign(claims(), JWSAlgorithm.ES256, new ECDSASigner(new ECKeyGenerator(Curve.P_256).generate()))))
                .noneMatch(this::accepts);
    }

    @Test
    void claimOfAnotherTypeIsNotBlamedOnTheKeys() throws Exception {
        assertThatThrownBy(() -> verifier.verify(sign(claims().claim("jti", 7))))
                .hasMessageContaining("standard claim");
    }

    @Test
    void roleIsFoundInTheClaimsOfCommonProviders() throws Exception {
        Map<String, String> claimsByName = Map.of(
                "resource_access.ops.example.roles",
                "{'resource_access':{'ops':{},'ops.example':{'roles':['viewer']}}}",
                "https://example.com/app.roles", "{'https://example.com/app':{'roles':['viewer']}}",
                "scope", "{'scope':'openid viewer'}",
                "urn:zitadel:iam:org:project:roles",
                "{'urn:zitadel:iam:org:project:roles':{'viewer':{'1':'a.example'}}}",
                "roles.value", "{'roles':[{'value':'viewer'}]}",
                "flags", "{'flags':{'viewer':true,'operator':false}}",
                "groups", "{'groups':['viewer','backup operator']}",
                "cognito:groups",
                "{'cognito:groups':['viewer'],'aud':null,'token_use':'access','client_id':'holdfast'}");
        for (Map.Entry<String, String> shape : claimsByName.entrySet()) {
            configure(shape.getKey());
            JWTClaimsSet.Builder claims = claims();
            JSONObjectUtils.parse(shape.getValue().replace('\'', '"')).forEach(claims::claim);
            assertThat(verifier.verify(sign(claims)).role()).as(shape.getKey()).isEqualTo(Role.VIEWER);
        }
        configure("groups");
        assertThat(accepts(sign(claims().claim("groups", "backup operator")))).isFalse();
    }

    @Test
    void onlyAccessAndIdTokensAreAccepted() throws Exception {
        for (String type : List.of("application/at+jwt", "at+JWT", "application/jwt", "logout+jwt")) {
            SignedJWT jwt = new SignedJWT(
                    new JWSHeader.Builder(JWSAlgorithm.ES256).type(new JOSEObjectType(type)).build(), claims().build());
            jwt.sign(new ECDSASigner(key));
            assertThat(accepts(jwt.serialize())).as(type).isEqualTo(!type.equals("logout+jwt"));
        }
    }

    @Test
    void replacedKeyWithTheSameIdIsDownloadedAndAnEmptySetIsReported() throws Exception {
        ECKey next = new ECKeyGenerator(Curve.P_256).generate();
        String signed = sign(claims(), JWSAlgorithm.ES256, new ECDSASigner(next));
        published = new JWKSet(next).toString();
        await(() -> accepts(signed));
        assertThat(verifier.keysProblem()).isNull();

        published = new JWKSet().toString();
        await(() -> !accepts(valid) && verifier.keysProblem() != null);
    }

    @Test
    @Tag("extended")
    void keysSurviveAnOutageAndFollowARotation() throws Exception {
        RSAKey next = new RSAKeyGenerator(2048).generate();
        String rotated = sign(claims(), JWSAlgorithm.RS256, new RSASSASigner(next));
        published = "down for maintenance";
        await(() -> !accepts(rotated) && verifier.keysAgeSeconds() > 0);
        assertThat(accepts(valid)).isTrue();

        published = new JWKSet(next).toString();
        await(() -> accepts(rotated));
        assertThat(accepts(valid)).isFalse();
    }

    private static JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder().issuer("login").audience("holdfast").subject("ann").claim("exp", EXPIRY)
                .claim("org", "acme")
                .claim("realm", Map.of("roles", List.of("viewer", "operator")));
    }

    private String sign(JWTClaimsSet.Builder claims) throws JOSEException {
        return sign(claims, JWSAlgorithm.ES256, new ECDSASigner(key));
    }

    private static String sign(JWTClaimsSet.Builder claims, JWSAlgorithm algorithm, JWSSigner signer)
            throws JOSEException {
        SignedJWT jwt = new SignedJWT(new JWSHeader(algorithm), claims.build());
        jwt.sign(signer);
        return jwt.serialize();
    }

    private boolean accepts(String jwt) {
        try {
            verifier.verify(jwt);
            return true;
        } catch (InvalidJwtException e) {
            return false;
        }
    }

    private void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.getAsBoolean()) {
            assertThat(deadline - System.nanoTime()).isPositive();
            seconds.incrementAndGet();
            LockSupport.parkNanos(5_000_000);
        }
    }
}
