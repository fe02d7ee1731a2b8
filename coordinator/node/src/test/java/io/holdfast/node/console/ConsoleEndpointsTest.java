package io.holdfast.node.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.linecorp.armeria.client.BlockingWebClient;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.auth.GuessLimit;
import io.holdfast.auth.Role;
import io.holdfast.core.Command;
import io.holdfast.node.config.ConfigLoader;
import io.holdfast.node.config.Setting;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestServer.Answer;
import io.holdfast.node.testing.TestTokens;
import io.holdfast.protocol.Answers;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ConsoleEndpointsTest {

    private static final String SESSION = "/api/v1/session";
    private static final String LIBRARY = "/console/lib/lit-html/lit-html.js";
    private static final String BEGIN = "/api/v1/transactions";
    private static final String PAUSE = BEGIN + "/g/operator/pause";
    private static final String HEADER = "x-holdfast-console";

    private final LiveSettings settings = new LiveSettings(
            TestTokens.settings(TestTokens.token("ops", Role.OPERATOR, null, null)));
    @AutoClose
    private final TestServer server = TestServer.secured(settings);

    @Test
    void filesNeedNoTokenAndCarryThePolicy() {
        var headers = server.get(LIBRARY).response().headers();
        assertThat(headers.firstValue("content-type").orElseThrow()).startsWith("text/javascript");
        assertThat(headers.firstValue("content-security-policy").orElseThrow())
                .contains("default-src 'none'", "frame-ancestors 'none'", "trusted-types lit-html")
                .doesNotContain("unsafe");
        assertThat(server.get(LIBRARY, "if-none-match", headers.firstValue("etag").orElseThrow()).status())
                .isEqualTo(304);
        assertThat(server.get("/console").response().headers().firstValue("location")).contains("./console/");
        for (String name : List.of("ConsoleFiles.class", "missing.js", "lib/", "../api/v1/tenants",
                "..%2Fserver/api/rest/openapi.json")) {
            assertThat(BlockingWebClient.of(server.server.url()).get("/console/" + name).status().code()).as(name)
                    .isIn(400, 404);
        }
    }

    @Test
    void offRemovesFilesAndSessions() {
        try (TestServer off = TestServer.trusting("127.0.0.9", Map.of(Setting.CONSOLE, List.of("off")))) {
            assertThat(off.get(LIBRARY).status()).isEqualTo(404);
            assertThat(signIn(off, "ann", TestServer.TOKEN).status()).isEqualTo(404);
            assertThat(off.get("/api/v1/tenants", session(TestServer.TOKEN)).status()).isEqualTo(401);
        }
    }

    @Test
    void cookieIsScopedByTheBrowserAndSecureBehindHttps() {
        assertThat(setCookie(signIn(server, "ann", TestServer.TOKEN))).containsIgnoringCase("HttpOnly")
                .contains("SameSite=Strict", "Max-Age=43200").doesNotContain("Path", "Domain", "Secure");
        assertThat(setCookie(
                signIn(server, "ann", TestServer.TOKEN, "origin", server.server.url().replace("http", "https"))))
                .contains("Secure");
        assertThat(setCookie(server.send(server.request(SESSION).DELETE()))).startsWith("holdfast_session=; Max-Age=0");
    }

    @Test
    void sessionFollowsTheGrantsOfItsToken() {
        String[] session = session(TestTokens.secret("ops"));
        assertThat(server.get(SESSION, session).text()).contains("\"cookie\"", "\"operator\"", "李雷");

        settings.update(TestTokens.settings(TestTokens.token("ops", Role.VIEWER, "acme", null)));
        assertThat(server.get(SESSION, session).text()).contains("\"viewer\"", "\"acme\"");
        assertThat(server.post(PAUSE, "{}", session).status()).isEqualTo(403);

        settings.update(TestTokens.settings());
        assertThat(server.get(SESSION, session).message()).contains("the session has ended");
    }

    @Test
    void auditTrailNamesTheSessionsActorWithAndWithoutSettings() {
        assertThat(actorOfAPause(server, session(TestTokens.secret("ops")))).isEqualTo("ops/李雷");
        try (TestServer plain = TestServer.trusting("127.0.0.1", Map.of())) {
            assertThat(plain.get(SESSION, "sec-fetch-site", "same-origin").status()).isEqualTo(401);
            assertThat(actorOfAPause(plain, session(TestServer.TOKEN))).isEqualTo("root/李雷");
        }
    }

    private static String actorOfAPause(TestServer node, String[] session) {
        assertThat(node.post(BEGIN, "{\"gid\":\"g\"}", session).status()).isEqualTo(201);
        assertThat(node.post(PAUSE, "{\"actor\":\"bob\",\"reason\":\"test\"}", session).status()).isEqualTo(200);
        return ((Command.Operate) node.coordinator.commands().getLast()).actor();
    }

    @Test
    void cookieRequiresTheHeaderAndTheOwnOrigin() {
        String cookie = session(TestServer.TOKEN)[1];
        assertThat(server.get(SESSION, "cookie", cookie).status()).isEqualTo(403);
        assertThat(server.post(BEGIN, "{}", "cookie", cookie, HEADER, "1", "origin", "http://other.example").status())
                .isEqualTo(403);
        assertThat(signIn(server, "ann", TestServer.TOKEN, "origin", "http://other.example").status()).isEqualTo(403);
        assertThat(server.coordinator.commands()).isEmpty();
        assertThat(server
                .post(BEGIN, "{\"gid\":\"g\"}", "cookie", "route=n1", "authorization", "Bearer " + TestServer.TOKEN)
                .status()).isEqualTo(201);
    }

    @Test
    void fastPathRequiresTheHeaderToo() {
        String[] session = session(TestServer.TOKEN);
        // Without a body, each request arrives in one read.
        for (int i = 0; i < 3; i++) {
            assertThat(server.post("/api/v1/gids", "", session).status()).isEqualTo(200);
            assertThat(server.post("/api/v1/gids", "", "cookie", session[1]).status()).isEqualTo(403);
        }
        assertThat(server.get("/metrics", session).text()).containsPattern("holdfast_http_direct_total [1-9]");
    }

    @Test
    void serverWithoutATokenNeedsNoSignInButRefusesCommandsFromOtherSites() {
        try (TestServer open = TestServer.ready()) {
            assertThat(open.get(SESSION).text()).contains("\"none\"", "\"admin\"");
            for (String site : List.of("cross-site", "same-site")) {
                for (String command : List.of("subscribe", "unsubscribe", "resetCronTime")) {
                    assertThat(open.get("/api/dtmsvr/" + command, "sec-fetch-site", site).status()).isEqualTo(403);
                }
                assertThat(open.get(LIBRARY, "sec-fetch-site", site).status()).isEqualTo(200);
                assertThat(open.get("/metrics", "sec-fetch-site", site).status()).isEqualTo(200);
            }
        }
    }

    @Test
    void signInRefusesBadInput() {
        for (String actor : List.of(" ", "a\nb", "x".repeat(64))) {
            assertThat(signIn(server, actor, TestServer.TOKEN).message()).contains("actor");
        }
        assertThat(signIn(server, "ann", TestTokens.secret("service")).status()).isEqualTo(403);
        assertThat(signIn(server, "ann", TestServer.TOKEN, "authorization", "Basic YTpi").message())
                .contains("Authorization");
        assertThat(signIn(server, "ann", "x".repeat(9_000)).text()).contains("too_large", "8192");
    }

    @Test
    void guessesAreLimitedOnEveryProtocolWhileValidTokensPass() {
        for (int i = 0; i < GuessLimit.MAX_GUESSES; i++) {
            assertThat(server.get(BEGIN, "authorization", "Bearer guess-" + i).status()).isEqualTo(401);
        }
        assertThat(server.dtm("submit", "{}", "authorization", "Basic YTpi").status()).isEqualTo(429);
        assertThat(server.post("/dtmgimp.Dtm/NewGid", "", "authorization", "Bearer another", "content-type",
                "application/grpc").response().headers().firstValue("grpc-status")).contains("8");
        assertThat(signIn(server, "ann", "wrong").status()).isEqualTo(429);

        assertThat(server.get(BEGIN, "authorization", "Bearer guess-0").status()).isEqualTo(401);
        assertThat(server.get(BEGIN, "authorization", "Bearer eyJ.expired.jwt").status())
                .as("a JWT's client renews it on 401")
                .isEqualTo(401);
        assertThat(server.get(SESSION, session(TestTokens.secret("ops"))).status()).isEqualTo(200);
        assertThat(server.get(SESSION, "authorization", "Bearer " + TestServer.TOKEN).status()).isEqualTo(200);
    }

    @Test
    void linksAreValidatedAndReported() {
        String link = "https://logs.example/?q={\"gid\":\"{gid}\"}&from={from}";
        try (TestServer linked = TestServer.trusting("127.0.0.9", Map.of(Setting.LINKS_LOGS, List.of(link)))) {
            assertThat(signIn(linked, "ann", TestServer.TOKEN).json().path("links"))
                    .isEqualTo(Answers.object().put("logs", link));
        }
        for (String bad : List.of("javascript:void(0)", "https://{gid}/", "https://u:s3cret@logs.example/",
                "https://logs.example/{id}")) {
            assertThatThrownBy(() -> ConfigLoader.load(null, Map.of(Setting.LINKS_LOGS, List.of(bad))))
                    .hasMessageContainingAll("links.logs", "allowed").hasMessageNotContaining("s3cret");
        }
    }

    private String[] session(String token) {
        return new String[]{"cookie", setCookie(signIn(server, "李雷", token)).split(";", 2)[0], HEADER, "1"};
    }

    private static Answer signIn(TestServer node, String actor, String token, String... headers) {
        return node.post(SESSION, Answers.object().put("actor", actor).put("token", token).toString(), headers);
    }

    private static String setCookie(Answer answer) {
        return answer.response().headers().firstValue("set-cookie").orElseThrow();
    }
}
