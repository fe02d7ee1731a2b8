package io.holdfast.tests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.EtcdServer;
import io.holdfast.components.FreePort;
import io.holdfast.testkit.component.Components;
import io.holdfast.testkit.component.OwnSite;
import io.holdfast.tests.process.Cli;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real servers whose settings source changes or fails. */
@Tag("nightly")
class SettingsIT {

    private static final String ADMIN = "settings-test-admin-token";
    private static final int TOKENS = 150;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicInteger gids = new AtomicInteger();

    @AfterEach
    void close() {
        http.shutdownNow();
    }

    @Test
    void damagedFileFailsNoRequest() throws Exception {
        String text = document(TOKENS);
        Path file = Files.writeString(directory.resolve("settings.yaml"), text);
        try (ServerProcess server = ServerProcess.start(directory.resolve("data"), FreePort.choose(), "--settings",
                file.toString(),
                "--token-file", tokenFile())) {
            server.awaitListening();
            assertThat(begin(server, TOKENS - 1)).isBetween(200, 201);
            AtomicBoolean isDone = new AtomicBoolean();
            FutureTask<Integer> load = new FutureTask<>(() -> {
                int sent = 0;
                while (!isDone.get()) {
                    assertThat(begin(server, sent++ % (TOKENS - 1))).isBetween(200, 201);
                }
                return sent;
            });
            Thread.ofPlatform().daemon().start(load);
            Files.writeString(file, "");
            awaitStatus(server, "is empty");
            Files.writeString(file, text.substring(0, text.indexOf('\n', text.length() / 2)));
            awaitStatus(server, "version is missing");
            Eventually.holds("the metric shows the refusal", LIMIT,
                    () -> get(server, "/metrics").contains("holdfast_settings_refused 1"));
            Files.delete(file);
            awaitStatus(server, "no such file");
            Cli.Outcome outcome = doctor(server, document(TOKENS - 1));
            assertThat(outcome.out()).as(outcome.err()).contains(
                    "token s149 would be removed; unfinished transactions: 1", "does not have this document yet");
            assertThat(outcome.exitCode()).isEqualTo(1);

            Files.writeString(file, document(TOKENS - 1));
            long millis = Eventually.holds("the token is revoked", Duration.ofSeconds(2),
                    () -> begin(server, TOKENS - 1) == 401);
            isDone.set(true);
            System.out.println("settings: " + load.get() + " begins, 0 failed; revoked after " + millis + " ms");
            Eventually.holds("the change is audited", LIMIT,
                    () -> server.saidInThisLife().contains("removed token s149"));
            assertThat(get(server, "/api/v1/settings") + server.saidInThisLife()).doesNotContain(hash(1), token(1));
        }
    }

    @Test
    void everyTokenWorksAfterAllNodesRestartWithoutEtcd() throws Exception {
        Components.require(EtcdServer.programs());
        try (OwnSite site = OwnSite.create("settings")) {
            EtcdServer etcd = EtcdServer.start(site);
            etcd.put("/holdfast/settings", document(TOKENS - 1));
            try (ServerGroup group = new ServerGroup(directory, List.of(Place.HERE, Place.HERE, Place.HERE),
                    "token: " + ADMIN + "\nsettings: " + etcd.address() + "\n", ADMIN)) {
                awaitAll(group, "s148");
                etcd.put("/holdfast/settings", document(TOKENS).strip());
                long millis = awaitAll(group, "s149");
                System.out.println("settings: etcd change on three nodes after " + millis + " ms");
                Cli.Outcome outcome = doctor(group.get(0), document(TOKENS));
                assertThat(outcome.out()).as(outcome.err()).contains("n1 has this", "n2 has this", "n3 has this");
                assertThat(outcome.exitCode()).isZero();
                etcd.delete("/holdfast/settings");
                awaitAll(group, "no such key");

                ServerProcess absent = group.get(2);
                absent.sigkill();
                etcd.put("/holdfast/settings", "tenants: [missed]\n" + document(TOKENS));
                awaitStatus(group.get(0), "missed");
                etcd.stop();
                absent.startAgain();
                absent.awaitListening();
                assertThat(get(absent, "/api/v1/settings")).contains("missed");

                for (ServerProcess node : group.servers()) {
                    node.sigkill();
                }
                for (ServerProcess node : group.servers()) {
                    node.startAgain();
                }
                for (ServerProcess node : group.servers()) {
                    node.awaitListening();
                }
                for (ServerProcess node : group.servers()) {
                    Eventually.holds("the node has a leader", LIMIT, () -> begin(node, 0) < 500);
                    for (int token = 0; token < TOKENS; token++) {
                        assertThat(begin(node, token)).isBetween(200, 201);
                    }
                    assertThat(begin(node, TOKENS)).isEqualTo(401);
                }
                assertThat(millis).as("milliseconds from the put to the last node").isLessThan(1_000);
            }
        }
    }

    @Test
    void nodeRunsWithoutSettingsOnlyWhileTheyAreEmptyAndLearnsMissedReservations() throws Exception {
        Path file = Files.writeString(directory.resolve("settings.yaml"), "version: 1");
        String key = "settings: " + file + "\n";
        try (ServerGroup group = new ServerGroup(directory, List.of(Place.HERE, Place.HERE, Place.HERE),
                "token: " + ADMIN + "\n" + key, ADMIN)) {
            ServerProcess node = group.get(2);
            Path config = directory.resolve("n3.yaml");
            String complete = Files.readString(config);
            node.sigkill();
            Files.writeString(config, complete.replace(key, ""));
            node.startAgain();
            node.awaitListening();

            Files.writeString(file, document(1).replace("role:", "branches: [stock], role:"));
            assertThat(node.awaitEnd()).isEqualTo(2);
            node.startAgain();
            assertRefused(node, "n1, n2");

            Files.writeString(file, "tenants: [acme]\nversion: 1");
            awaitStatus(group.get(0), "token s0 was deleted");
            Files.writeString(config, complete);
            node.startAgain();
            node.awaitListening();
            assertThat(get(node, "/api/v1/settings")).contains("token s0 was deleted");
            assertThat(begin(node, 0)).isEqualTo(401);

            for (ServerProcess each : group.servers()) {
                each.sigkill();
            }
            Files.writeString(config, complete.replace(key, ""));
            node.startAgain();
            assertRefused(node, "settings.last-good.yaml");
        }
    }

    private static void assertRefused(ServerProcess node, String evidence) throws Exception {
        assertThat(node.awaitEnd()).isEqualTo(2);
        assertThat(node.saidInThisLife()).contains("this node has no settings", evidence)
                .doesNotContain("listening on http");
    }

    private Cli.Outcome doctor(ServerProcess server, String text) throws Exception {
        return new Cli(directory).run("doctor", "--settings",
                Files.writeString(directory.resolve("next.yaml"), text).toString(),
                "--server", server.url(), "--token-file", tokenFile());
    }

    private String tokenFile() throws IOException {
        return Files.writeString(directory.resolve("token"), ADMIN).toString();
    }

    private long awaitAll(ServerGroup group, String fragment) throws Exception {
        long millis = 0;
        for (ServerProcess node : group.servers()) {
            millis += awaitStatus(node, fragment);
        }
        return millis;
    }

    private long awaitStatus(ServerProcess server, String fragment) throws Exception {
        return Eventually.holds("the status has " + fragment, LIMIT,
                () -> get(server, "/api/v1/settings").contains(fragment));
    }

    private String get(ServerProcess server, String path) throws Exception {
        return send(HttpRequest.newBuilder(URI.create(server.url() + path)), ADMIN).body();
    }

    private int begin(ServerProcess server, int token) throws Exception {
        return send(
                HttpRequest.newBuilder(URI.create(server.url() + "/api/v1/transactions"))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers
                                .ofString("{\"gid\":\"g" + gids.incrementAndGet() + "\",\"deadlineMillis\":600000}")),
                token(token)).statusCode();
    }

    private HttpResponse<String> send(HttpRequest.Builder request, String token) throws Exception {
        return http.send(request.header("Authorization", "Bearer " + token).timeout(LIMIT).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String document(int tokens) throws Exception {
        StringBuilder text = new StringBuilder("tokens:\n");
        for (int i = 0; i < tokens; i++) {
            text.append("  s%s: {role: service, sha256: %s}\n".formatted(i, hash(i)));
        }
        return text + "version: 1\n";
    }

    private static String token(int number) {
        return String.format(Locale.ROOT, "hf_%064x", number);
    }

    private static String hash(int number) throws Exception {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(token(number).getBytes(StandardCharsets.UTF_8)));
    }
}
