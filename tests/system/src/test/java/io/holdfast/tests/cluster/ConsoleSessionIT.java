package io.holdfast.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.server.Server;
import io.holdfast.admission.identity.SettingsCredentials;
import io.holdfast.tests.process.Cli;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.ServerGroup;
import java.net.CookieManager;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A session through a proxy with a path prefix, in front of the followers of a real cluster. */
@Tag("nightly")
class ConsoleSessionIT {

    private static final String ROOT = "console-test-root-token";
    private static final String OPS = "hf_" + "1".repeat(64);
    private static final String PREFIX = "/tools/holdfast";
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final CookieManager cookies = new CookieManager();
    private final HttpClient browser = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .cookieHandler(cookies).build();
    private volatile String upstream = "";
    @AutoClose
    private final Server proxy = Server.builder().http(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
            .requestTimeoutMillis(0)
            .serviceUnder(PREFIX, (context, request) -> WebClient.builder(upstream).responseTimeoutMillis(0).build()
                    .execute(request.withHeaders(
                            request.headers().toBuilder().path(request.path().substring(PREFIX.length())))))
            .build();

    @AfterEach
    void closeBrowser() {
        browser.shutdownNow();
    }

    @Test
    void sessionWorksOnEveryNodeUntilItsTokenIsRevoked() throws Exception {
        Path settings = Files.writeString(directory.resolve("settings.yaml"),
                settings(SettingsCredentials.sha256(OPS)));
        proxy.start().join();
        try (ServerGroup cluster = new ServerGroup(directory, List.of(Place.HERE, Place.HERE, Place.HERE),
                "token: " + ROOT + "\nsettings: " + settings + "\n", ROOT)) {
            int leader = cluster.awaitLeader();
            upstream = cluster.get((leader + 1) % 3).url();
            signIn(OPS);
            assertThat(cookies.getCookieStore().getCookies().getFirst().getPath()).startsWith(PREFIX + "/api/v1");

            upstream = cluster.get((leader + 2) % 3).url();
            Eventually.holds("the follower forwards", LIMIT,
                    () -> post("transactions", "{\"gid\":\"acme:1\",\"deadlineMillis\":600000}").contains("TRYING"));
            post("transactions/acme:1/operator/pause", "{\"actor\":\"bob\",\"reason\":\"test\"}");
            assertThat(send(request("transactions/acme:1"))).contains("\"actor\":\"ops/ann\"");
            assertThat(send(HttpRequest.newBuilder(request("tenants").build().uri()))).contains("X-Holdfast-Console");
            assertThat(send(request("tenants").setHeader("origin", "http://other.example"))).contains("another origin");
            checkCommands();

            var events = browser.send(request("transactions/acme:1/events").build(), BodyHandlers.ofLines());
            assertThat(events.statusCode()).isEqualTo(200);
            CompletableFuture<Long> stream = CompletableFuture.supplyAsync(() -> events.body().count());
            Files.writeString(settings, settings("[]"));
            Eventually.holds("the session and its stream end", LIMIT,
                    () -> stream.isDone() && send(request("session")).contains("the session has ended"));

            cluster.get(leader).sigkill();
            cluster.get((leader + 1) % 3).sigkill();
            signIn(ROOT);
            assertThat(send(request("nodes"))).contains("\"nodes\"");
            send(request("session").DELETE());
            assertThat(send(request("session"))).contains("unauthenticated");
        }
    }

    private void checkCommands() throws Exception {
        for (int i = 0; i < 101; i++) {
            assertThat(send(HttpRequest
                    .newBuilder(URI.create(upstream + "/api/dtmsvr/subscribe?url=" + upstream + "&topic=acme:" + i))
                    .header("authorization", "Bearer " + ROOT))).contains("SUCCESS");
        }
        String token = Files.writeString(directory.resolve("ops.token"), OPS).toString();
        Cli cli = new Cli(directory);
        assertThat(cli.run("topics", "--server", upstream, "--token-file", token).out()).hasLineCount(102);
        assertThat(cli.run("tenants", "--server", upstream, "--token-file", token).out())
                .containsPattern("acme +1 +1 +0 +ops").containsPattern("ops/other/THREAD +50 unfinished +1 \\(acme\\)");
    }

    private static String settings(String hash) {
        return """
                tenants: [acme]
                tokens:
                  ops: {role: operator, tenant: acme, sha256: %s}
                flow-rules:
                  - {resource: ops, limitApp: other, grade: 0, count: 50}
                version: 1
                """.formatted(hash);
    }

    private void signIn(String token) throws Exception {
        assertThat(post("session", "{\"actor\":\"ann\",\"token\":\"" + token + "\"}")).contains("\"cookie\"");
    }

    private String post(String path, String body) throws Exception {
        return send(request(path).POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private HttpRequest.Builder request(String path) {
        String origin = "http://127.0.0.1:" + proxy.activeLocalPort();
        return HttpRequest.newBuilder(URI.create(origin + PREFIX + "/api/v1/" + path)).headers("origin", origin,
                "x-holdfast-console", "1");
    }

    private String send(HttpRequest.Builder request) throws Exception {
        return browser.send(request.timeout(LIMIT).build(), BodyHandlers.ofString()).body();
    }
}
