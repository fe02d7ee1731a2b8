package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Limits on a port that has no authentication. Weakness 13. */
@Tag("nightly")
class SeataAccessIT {

    private static Server server;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Path settings = Files.writeString(directory.resolve("settings.yaml"),
                "flow-rules:\n- {resource: limited, grade: THREAD, count: 1}\nversion: 1\n");
        server = Server.launch("settings: '" + settings + "'\n").awaitReady();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void onlyTrustedNetworksAreAdmitted() throws Exception {
        Optional<InetAddress> own = NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress()).findFirst();
        assumeTrue(own.isPresent(), "this machine has only loopback addresses");
        InetAddress source = own.orElseThrow();

        try (RawClient stranger = new RawClient(server, source)) {
            stranger.assertClosedBy(RawClient.frame(RawClient.REQUEST, 1, Requests.begin()));
        }
        eventually(() -> assertThat(server.output()).contains("trustedNetworks"));

        Path token = Files.writeString(Workspace.BUILD.resolve("token"), Database.newId());
        try (Server trusting = Server
                .launch("tokenFile: '" + token + "'\ntrustedNetworks: [" + source.getHostAddress() + "]\n");
                RawClient friend = new RawClient(trusting.awaitReady(), source)) {
            assertThat(friend.register(RawClient.REQUEST, "2.6.0", "friend").begin()).isNotEmpty();
        }
    }

    @Test
    void nativeTransactionsDoNotExistForSeataClients() throws Exception {
        String gid = Database.newId();
        assertThat(server.post("transactions", Map.of("gid", gid, "deadlineMillis", 300_000))).isEqualTo(201);

        try (RawClient client = RawClient.java(server, "curious")) {
            assertThat(client.call(Requests.status(gid)).status()).isEqualTo(Received.FINISHED);
            assertThat(client.call(Requests.rollback(gid)).status()).isEqualTo(Received.FINISHED);
            assertThat(client.call(Requests.commit(gid)).type()).as("the type of the response").isNotEqualTo(8);
            assertThat(client.call(Requests.branch(gid, Requests.TCC, "stock", "")).failure())
                    .isEqualTo(Received.UNKNOWN_TRANSACTION);
        }

        assertThat(server.get("transactions/" + gid).path("state").asText()).isEqualToIgnoringCase("trying");
    }

    @Test
    void nativeClientsCannotDecideSeataTransactions() throws Exception {
        try (RawClient client = RawClient.java(server, "owner")) {
            String xid = client.begin();

            for (String decision : List.of("confirm", "cancel")) {
                assertThat(server.post("transactions/" + xid + "/decision", Map.of("decision", decision)))
                        .isEqualTo(409);
            }

            assertThat(client.call(Requests.status(xid)).status()).isEqualTo(Received.BEGIN);
        }
    }

    @Test
    void flowRulesApplyByApplicationId() throws Exception {
        try (RawClient limited = RawClient.java(server, "limited"); RawClient free = RawClient.java(server, "free")) {
            String xid = limited.begin();

            assertThat(limited.call(Requests.begin()).isSuccess()).isFalse();
            assertThat(free.begin()).isNotEqualTo(free.begin());

            assertThat(limited.call(Requests.commit(xid)).status()).isEqualTo(Received.COMMITTED);
            eventually(() -> assertThat(limited.call(Requests.begin()).isSuccess()).isTrue());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.4.2", "1.6.1", "2.0.0", "2.3.0", "2.6.0"})
    void everyVersionMayCombineAllModesOnEveryDatabase(String version) throws Exception {
        try (RawClient client = new RawClient(server).register(RawClient.REQUEST, version, "bank")) {
            String xid = client.begin(Requests.TCC, "stock", "");
            for (String scheme : List.of("mysql", "mariadb", "postgresql")) {
                String url = "jdbc:" + scheme + "://db.invalid/bank";
                assertThat(client.call(Requests.branch(xid, Requests.AT, url, "account:" + version)).isSuccess())
                        .as("AT on %s", scheme).isTrue();
                assertThat(client.call(Requests.branch(xid, Requests.XA, url, "")).isSuccess()).as("XA on %s", scheme)
                        .isTrue();
            }
        }
    }

    @Test
    void requireAgentRefusesOnlyJavaClientsWithoutIt() throws Exception {
        Dialect dialect = Dialect.selected().findFirst().orElseThrow();
        Account account = dialect.database("orders").newAccount();
        try (Server strict = Server.launch("seata.requireAgent: true");
                Application plain = new Application(ClientVersion.SELECTED, "plain", dialect, List.of(strict),
                        "driver.mode=at");
                Application repaired = new Application(ClientVersion.SELECTED, "repaired", dialect, List.of(strict),
                        "driver.mode=at", Application.WITH_AGENT);
                RawClient go = RawClient.go(strict, "go").offer("stock")) {
            assertThatThrownBy(plain::begin).hasMessageContaining("requireAgent");
            String xid = repaired.begin(account.add(1));
            assertThatThrownBy(() -> plain.join(xid, account.add(10))).hasMessageContaining("requireAgent");

            assertThat(repaired.commit(xid)).isEqualTo("Committed");
            assertThat(account.balance()).isEqualTo(101);
            assertThat(go.begin(Requests.TCC, "stock", "")).isNotEmpty();
        }
    }
}
