package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ConnectException;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Phase 2 across silent clients, reconnects and a graceful stop. */
@Tag("nightly")
class SeataConnectionsIT {

    private static Server server;

    @BeforeAll
    static void start() throws Exception {
        server = Server.launch();
    }

    @BeforeEach
    void awaitServer() throws Exception {
        server.revive();
        server.awaitReady();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    // Weakness 15
    @Test
    void callThatAGoClientIgnoresIsRepeated() throws Exception {
        try (RawClient client = RawClient.go(server, "silent").offer("stock")) {
            String xid = client.begin(Requests.TCC, "stock", "");
            client.send(Requests.commit(xid));
            Received.Call ignored = client.nextCall();

            Received.Call repeated = client.nextCall();
            client.complete(repeated);

            assertThat(repeated.branchId()).isEqualTo(ignored.branchId());
            eventually(() -> assertThat(client.call(Requests.status(xid)).status()).isEqualTo(Received.COMMITTED));
        }
    }

    // Weakness 15
    @Test
    void reconnectedGoClientIsCalledWithoutRegisteringItsResource() throws Exception {
        String xid;
        try (RawClient client = RawClient.go(server, "forgetful").offer("stock")) {
            xid = client.begin(Requests.TCC, "stock", "");
        }
        try (RawClient client = RawClient.go(server, "forgetful")) {
            int rollback = client.send(Requests.rollback(xid));

            client.complete(client.nextCall());

            assertThat(client.response(rollback).status()).isEqualTo(Received.ROLLBACKED);
        }
    }

    @Test
    void connectionReceivesNoCallBeforeItsFirstFrame() throws Exception {
        String url = "jdbc:postgresql://db.invalid/restarting";
        String xid;
        try (RawClient crashed = RawClient.java(server, "restarting")) {
            xid = crashed.begin(Requests.AT, url, "account:" + Database.newId());
        }
        try (RawClient starting = new RawClient(server); RawClient launcher = RawClient.java(server, "checkout")) {
            launcher.send(Requests.rollback(xid));
            eventually(() -> assertThat(server.get("transactions/" + xid).toString()).contains("is connected"));

            starting.send(Requests.registerLauncher("2.7.0", "restarting"));

            assertThat(starting.read().kind()).isEqualTo(RawClient.RESPONSE);
            starting.register(RawClient.REQUEST, "2.7.0", "restarting").offer(url).complete(starting.nextCall());
            eventually(() -> assertThat(launcher.call(Requests.status(xid)).status()).isEqualTo(Received.ROLLBACKED));
        }
    }

    @Test
    void anonymousGoConnectionNeitherReceivesNorRegistersAnAction() throws Exception {
        String xid;
        try (RawClient wallet = RawClient.go(server, "wallet").offer("pay")) {
            xid = wallet.begin(Requests.TCC, "pay", "");
        }
        try (RawClient launcher = RawClient.go(server, "checkout"); RawClient anonymous = new RawClient(server)) {
            launcher.send(Requests.rollback(xid));
            eventually(() -> assertThat(server.get("transactions/" + xid).toString()).contains("is connected"));

            assertThat(anonymous.call(Requests.branch(launcher.begin(), Requests.TCC, "pay", "")).error())
                    .contains("has not named its application");
            assertThatThrownBy(anonymous::nextCall).isInstanceOf(SocketException.class);

            try (RawClient wallet = RawClient.go(server, "wallet")) {
                Received.Call cancel = wallet.nextCall();
                assertThat(cancel.xid()).isEqualTo(xid);
                assertThat(cancel.frameId()).as("distinct from the ids of the client").isNegative();
                wallet.complete(cancel);
                eventually(() -> assertThat(wallet.call(Requests.status(xid)).status()).isEqualTo(Received.ROLLBACKED));
            }
        }
    }

    @Test
    void passwordInAGoResourceIdIsNeitherShownNorLogged() throws Exception {
        try (RawClient client = RawClient.go(server, "secretive")) {
            String xid = client.begin(Requests.AT, "app:hunter2@tcp(db.invalid:3306)/shop", "ACCOUNT:1;");

            assertThat(server.get("transactions/" + xid).toString()).contains("db.invalid").doesNotContain("hunter2");
            assertThat(server.output()).doesNotContain("hunter2");
        }
    }

    @Test
    void goResourceIdThatEndsWithinItsPasswordIsRefused() throws Exception {
        try (RawClient client = RawClient.go(server, "truncated")) {
            String xid = client.begin();

            assertThat(client.call(Requests.branch(xid, Requests.AT, "app:hunter2", "ACCOUNT:1;")).isSuccess())
                    .isFalse();
            assertThat(server.get("transactions/" + xid) + server.output()).doesNotContain("hunter2");
        }
    }

    @Test
    void goClientSeesAResetWhenTheServerIsKilled() throws Exception {
        try (RawClient client = RawClient.go(server, "reconnecting")) {
            server.kill();

            assertThatThrownBy(client::read).isInstanceOf(SocketException.class);
        }
    }

    @Test
    void gracefulStopCompletesTheCommitInProgress() throws Exception {
        try (RawClient launcher = RawClient.java(server, "launcher");
                RawClient participant = RawClient.java(server, "participant").offer("stock")) {
            int commit = launcher.send(Requests.commit(participant.begin(Requests.TCC, "stock", "")));
            Received.Call call = participant.nextCall();

            CompletableFuture<Process> stopped = server.stop();
            eventually(
                    () -> assertThatThrownBy(() -> new RawClient(server).close()).isInstanceOf(ConnectException.class));
            participant.complete(call);

            assertThat(launcher.response(commit).status()).isEqualTo(Received.COMMITTED);
            assertThat(stopped).succeedsWithin(Eventually.TIMEOUT);
        }
    }

    @Test
    void retriesStayWithTheInstanceThatRegisteredTheBranch() throws Exception {
        try (RawClient origin = RawClient.java(server, "pair");
                RawClient _ = RawClient.java(server, "pair").offer("stock")) {
            for (int i = 0; i < 8; i++) {
                int commit = origin.send(Requests.commit(origin.begin(Requests.TCC, "stock", "")));
                Received.Call first = origin.nextCall();
                origin.write(RawClient.frame(RawClient.RESPONSE, first.frameId(), Requests.failed(first)));
                origin.complete(origin.nextCall());

                assertThat(origin.response(commit).status()).isEqualTo(Received.COMMITTED);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:postgresql://db.invalid/bank", "jdbc:postgresql://a.invalid,b.invalid/bank"})
    void withdrawnDataSourceIsRolledBackByAnotherInstance(String url) throws Exception {
        try (RawClient origin = RawClient.java(server, "closing").offer(url);
                RawClient other = RawClient.java(server, "closing").offer(url)) {
            String xid = origin.begin(Requests.AT, url, "account:" + Database.newId());
            origin.write(RawClient.frame(RawClient.ONE_WAY, 0, Requests.withdrawResources("closing", url)));

            int rollback = origin.send(Requests.rollback(xid));
            other.complete(other.nextCall());

            assertThat(origin.response(rollback).status()).isEqualTo(Received.ROLLBACKED);
        }
    }

    @Test
    void rollbackSkipsAnApplicationOnAnotherHostWithTheSameLoopbackUrl() throws Exception {
        String url = "jdbc:mysql://localhost/till";
        String xid;
        try (RawClient crashed = RawClient.java(server, "billing")) {
            xid = crashed.begin(Requests.AT, url, "account:" + Database.newId());
        }
        try (RawClient other = new RawClient(server, InetAddress.getByName("127.0.0.2"))) {
            other.register(RawClient.REQUEST, "2.6.0", "shop").offer(url).send(Requests.rollback(xid));

            eventually(() -> assertThat(server.get("transactions/" + xid).toString())
                    .contains("is connected for the application billing"));
        }
    }
}
