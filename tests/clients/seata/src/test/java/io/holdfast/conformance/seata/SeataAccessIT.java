package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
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

    @Test
    void xaNeedsTheRiskOfItsClientVersion() throws Exception {
        try (Server accepting = Server.launch("seata.acceptedRisks: [at-mode, tcc-mode, saga-actions, xa-drivers]")
                .awaitReady()) {
            assertThat(admitsXa(server, "2.3.0")).isFalse();
            assertThat(admitsXa(accepting, "2.3.0")).isTrue();
            try (RawClient client = new RawClient(accepting).register(RawClient.REQUEST, "2.3.0", "bank")) {
                assertThat(client.call(Requests.branch(client.begin(), Requests.XA, "jdbc:mysql://db.invalid/bank", ""))
                        .isSuccess()).isFalse();
            }
            assertThat(admitsXa(accepting, "2.2.0")).isFalse();
            assertThat(admitsXa(accepting, "2.4.0")).isFalse();
        }
    }

    @Test
    void clientThatCannotRollBackThroughMariaDbsDriverIsRefused() throws Exception {
        try (Server strict = Server.launch("{}").awaitReady();
                RawClient old = new RawClient(strict).register(RawClient.REQUEST, "1.6.1", "bank");
                RawClient newer = new RawClient(strict).register(RawClient.REQUEST, "1.7.0", "bank")) {
            String url = "jdbc:mariadb://db.invalid/bank";

            assertThat(old.call(Requests.branch(old.begin(), Requests.AT, url, "account:1")).error())
                    .contains("legacy-mariadb");
            assertThat(newer.call(Requests.branch(newer.begin(), Requests.AT, url, "account:2")).isSuccess()).isTrue();
            assertThat(old.call(Requests.branch(old.begin(), Requests.AT, "jdbc:mysql://db.invalid/bank", "account:3"))
                    .isSuccess()).isTrue();
        }
    }

    private static boolean admitsXa(Server target, String version) throws Exception {
        try (RawClient client = new RawClient(target).register(RawClient.REQUEST, version, "bank")) {
            return client.call(Requests.branch(client.begin(), Requests.XA, "jdbc:postgresql://db.invalid/bank", ""))
                    .isSuccess();
        }
    }

    @Test
    void secondDataSourceWithTheSameUrlIsRefusedButARepeatedListIsNot() throws Exception {
        String url = "jdbc:postgresql://db.invalid/bank";
        try (Server strict = Server.launch("{}").awaitReady();
                RawClient client = RawClient.java(strict, "bank").offer(url).offer(url + ",fee")) {
            String xid = client.begin(Requests.AT, url, "account:1");

            assertThat(client.offer(url).call(Requests.branch(xid, Requests.AT, url, "account:2")).isSuccess())
                    .isFalse();
        }
    }

    @Test
    void clientThatCommitsAfterAnXaRollbackIsRefusedOnMariaDb() throws Exception {
        try (Server accepting = Server
                .launch("seata.acceptedRisks: [at-mode, tcc-mode, saga-actions, xa-prepare-on-close]").awaitReady()) {
            for (String version : List.of("2.5.0", "2.6.0")) {
                try (RawClient client = new RawClient(accepting).register(RawClient.REQUEST, version, "bank")) {
                    assertThat(client
                            .call(Requests.branch(client.begin(), Requests.XA, "jdbc:mariadb://db.invalid/bank", ""))
                            .isSuccess()).isEqualTo(version.equals("2.5.0"));
                }
                assertThat(admitsXa(accepting, version)).isTrue();
            }
        }
    }

    @Test
    void statementWithAmbiguousKeysIsRefused() throws Exception {
        String url = "jdbc:mysql://db.invalid/bank";
        try (Server strict = Server.launch("{}").awaitReady(); RawClient client = RawClient.java(strict, "bank")) {
            String xid = client.begin(Requests.AT, url, "pair:1_a_b,2_a_b;pair:1_a_b,3_a,3_a");

            assertThat(client.call(Requests.branch(xid, Requests.AT, url, "pair:4_a_b,4_a_b")).isSuccess()).isFalse();
        }
    }
}
