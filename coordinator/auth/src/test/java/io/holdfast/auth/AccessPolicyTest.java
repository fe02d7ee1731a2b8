package io.holdfast.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessPolicyTest {

    private static final String TOKEN = "correct:horse@battery";
    private static final Peer INSIDE = new Peer(InetAddress.ofLiteral("10.0.0.1"), false);
    private static final Peer OUTSIDE = new Peer(InetAddress.ofLiteral("192.0.2.1"), false);

    private final AccessPolicy policy = new AccessPolicy(new AccessToken(TOKEN),
            TrustedNetworks.parse(() -> "--trust", List.of("10.0.0.0/8"), false), false, DtmOperationClasses.TABLE);

    private static RequestHeadersBuilder get(String endpoint) {
        return RequestHeaders.builder(HttpMethod.GET, "/api/dtmsvr/" + endpoint).authority("dtm.example:36789");
    }

    private int status(Peer peer, RequestHeadersBuilder request) {
        AccessPolicy.Denial denial = policy.check(peer, request.path(), request.build());
        return denial == null ? 200 : denial.code().httpStatus();
    }

    @ParameterizedTest
    @CsvSource({"user-agent,go-resty/2.7.0,200", "authorization,'',200", "authorization,Bearer revoked,401",
            "authorization,Basic ???,401", "holdfast-forwarded-by,n1,401",
            "origin,http://other.example,403", "origin,http://dtm.example:36789,403", "sec-fetch-site,same-origin,403",
            "user-agent,Mozilla/5.0,403", "accept-language,*,403"})
    void trustCoversOnlyDirectNonBrowserClientsWithoutCredentials(String header, String value, int expected) {
        assertThat(status(INSIDE, get("query").set(header, value))).isEqualTo(expected);
    }

    @Test
    void loopbackWithoutATokenAdmitsGrpcClientsThatNameAService() {
        AccessPolicy open = new AccessPolicy(null, TrustedNetworks.NONE, false, OperationTable.EMPTY);
        RequestHeadersBuilder call = RequestHeaders.builder(HttpMethod.GET, "/dtmgimp.Dtm/Submit");
        call.authority("dtmservice").set("content-type", "application/grpc");
        assertThat(open.check(INSIDE, call.path(), call.build())).isNotNull();
        assertThat(open.check(INSIDE, call.path(), call.method(HttpMethod.POST).build())).isNull();
        assertThat(open.check(INSIDE, call.path(), call.set("origin", "http://dtmservice").build())).isNotNull();
    }

    @Test
    void admitsLibrariesThatResembleBrowsers() {
        assertThat(status(INSIDE, get("query").set("accept-language", "*").set("sec-fetch-mode", "cors")))
                .isEqualTo(200);
        assertThat(status(INSIDE, get("query").set("user-agent", "Mozilla/5.0").authority("[fd00::1]:80")))
                .isEqualTo(200);
        assertThat(status(INSIDE, get("submit").method(HttpMethod.POST).set("user-agent", "Mozilla/5.0")))
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"x-forwarded-for,10.0.0.1", "x-real-ip,10.0.0.1", "forwarded,for=10.0.0.1",
            "holdfast-trusted-peer,10.0.0.1"})
    void headersDoNotGrantTrust(String header, String value) {
        assertThat(status(OUTSIDE, get("query").set(header, value))).isEqualTo(401);
    }

    @Test
    void onlyANodeCanPassOnTheAddressOfACaller() {
        AccessPolicy named = new AccessPolicy(new AccessToken(TOKEN), TrustedNetworks.NONE, false,
                DtmOperationClasses.TABLE,
                secret -> new Caller.Authenticated(Principal.of(secret, Role.VIEWER), null));
        RequestHeaders request = get("query").set("authorization", "Bearer office")
                .set("holdfast-client-address", "10.9.9.9").build();
        RequestHeaders forwarded = named.forwarded(ServiceRequestContext.builder(HttpRequest.of(request))
                .remoteAddress(new InetSocketAddress(OUTSIDE.address(), 1)).build(), request).build();

        assertThat(named.clientAddress(OUTSIDE, request)).isEqualTo("192.0.2.1");
        assertThat(named.clientAddress(INSIDE, forwarded)).isEqualTo("192.0.2.1");
        assertThat(named.identify(INSIDE, request.path(), forwarded))
                .isEqualTo(named.identify(OUTSIDE, request.path(), request));
    }

    @Test
    void serverWithoutATokenBelievesTheNameForTransactions() {
        AccessPolicy open = new AccessPolicy(null, TrustedNetworks.NONE, false, DtmOperationClasses.TABLE,
                secret -> Caller.UNKNOWN);
        RequestHeaders request = get("newGid").set("authorization",
                "Basic " + Base64.getEncoder().encodeToString("orders:".getBytes(StandardCharsets.UTF_8))).build();
        assertThat(open.identify(INSIDE, request.path(), request))
                .isEqualTo(new Caller.Authenticated(Principal.of("orders", Role.SERVICE), null));
        assertThat(open.identify(INSIDE, "/api/dtmsvr/all", request)).isEqualTo(Caller.ROOT);
    }

    @Test
    void unclassifiedEndpointsRequireTheToken() {
        assertThat(status(INSIDE, get("future"))).isEqualTo(401);
        assertThat(status(INSIDE, get("query").method(HttpMethod.DELETE))).isEqualTo(401);
    }

    @Test
    void tokenSentOnBehalfOfATrustedPeerGrantsOnlyTransactions() {
        RequestHeadersBuilder request = get("query").set("authorization", "Bearer " + TOKEN)
                .set("holdfast-trusted-peer", "10.0.0.1");
        assertThat(status(OUTSIDE, request)).isEqualTo(200);
        assertThat(status(OUTSIDE, request.path("/api/dtmsvr/all"))).isEqualTo(401);
    }

    @ParameterizedTest
    @CsvSource({"orders:" + TOKEN + ",200", ":" + TOKEN + ",200", TOKEN + ":,401", "orders:wrong,401", "orders,401"})
    void basicPasswordIsTheToken(String pair, int expected) {
        String encoded = Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
        assertThat(status(OUTSIDE, get("all").set("authorization", "basic " + encoded))).isEqualTo(expected);
    }
}
