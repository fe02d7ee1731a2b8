package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The server changes under a running agent. A proxy imitates that by the version in its responses. */
@Tag("nightly")
class SeataAgentServerIT {

    @Test
    void otherServerIsRefusedUntilHoldfastReturns() throws Exception {
        Account account = Dialect.MARIADB.database("orders").newAccount();
        try (Server server = Server.launch("seata.acceptedRisks: []");
                VersionProxy proxy = new VersionProxy(server);
                Application shop = new Application(ClientVersion.SELECTED, "shop", Dialect.MARIADB, List.of(proxy),
                        Application.WITH_AGENT, "driver.mode=at")) {
            String xid = shop.begin();

            proxy.reconnectAs("-SNAPSHOT");
            eventually(() -> assertThatThrownBy(shop::begin).hasMessageContaining("is not Holdfast"));
            assertThatThrownBy(() -> shop.scenario(xid, "Sessions.proxied", account.update(1)))
                    .hasMessageContaining("is not Holdfast");
            assertThat(account.balance()).isEqualTo(100);

            proxy.reconnectAs("-holdfast");
            eventually(Duration.ofMinutes(2),
                    () -> assertThatCode(() -> shop.transactional(account.add(5))).doesNotThrowAnyException());
            assertThat(account.balance()).isEqualTo(105);
        }
    }

    @Test
    void independentServersAreRefusedUntilOneRemains() throws Exception {
        try (Server first = Server.launch("seata.acceptedRisks: []");
                Server second = Server.launch("seata.acceptedRisks: []");
                Application shop = new Application(ClientVersion.SELECTED, "shop", Dialect.MARIADB,
                        List.of(first, second),
                        Application.WITH_AGENT, "driver.mode=at")) {
            assertThatThrownBy(shop::begin).hasMessageContainingAll("are independent", first.address(),
                    second.address());

            second.kill();
            eventually(() -> assertThatCode(shop::begin).doesNotThrowAnyException());
        }
    }

    @Test
    void newLeaderKeepsTheAtTablesAndWaitsOutEarlierLeases() throws Exception {
        List<Server> nodes = new ArrayList<>(Server.launchCluster(3));
        try (Application shop = new Application(ClientVersion.SELECTED, "shop", Dialect.MARIADB, nodes,
                Application.WITH_AGENT, "driver.mode=at")) {
            Account account = Dialect.MARIADB.database("orders").newAccount();
            eventually(() -> assertThatCode(() -> shop.transactional(account.add(5))).doesNotThrowAnyException());
            Server leader = nodes
                    .remove(Integer.parseInt(nodes.getFirst().get("cluster").path("leader").asText().substring(1)));
            long start = System.nanoTime();
            leader.kill();
            leader.close();

            try (RawClient agent = RawClient.java(nodes.getFirst(), "billing")) {
                String response = agent.call(Requests.atWrite("jdbc:mysql://db/", "orders", "invoice")).error();

                assertThat(response).endsWith("\nWaccount\nWinvoice\n");
                assertThat(
                        Duration.ofNanos(System.nanoTime() - start).plusMillis(Long.parseLong(response.split("\n")[1])))
                        .isGreaterThan(Duration.ofMillis(3_500));
            }
        } finally {
            nodes.forEach(Server::close);
        }
    }

    @Test
    void failedDecisionIsExplained() throws Exception {
        try (Server server = Server.launch("seata.acceptedRisks: []");
                Application shop = new Application(ClientVersion.SELECTED, "shop", Dialect.MARIADB, List.of(server),
                        Application.WITH_AGENT, "driver.mode=at")) {
            String xid = shop.begin(Dialect.MARIADB.database("orders").newAccount().add(5));
            shop.commit(xid);

            assertThatThrownBy(() -> shop.rollback(xid))
                    .hasMessageContaining("has not confirmed the rollback of " + xid);

            String undone = shop.begin();
            shop.rollback(undone);
            assertThatThrownBy(() -> shop.commit(undone)).hasMessageContaining("It will not commit");
        }
    }

    @Test
    void vetoSurvivesAnOutage() throws Exception {
        Account account = Dialect.MARIADB.database("orders").newAccount();
        try (Server server = Server.launch("seata.acceptedRisks: []");
                Application shop = new Application(ClientVersion.SELECTED, "shop", Dialect.MARIADB, List.of(server),
                        Application.WITH_AGENT, "driver.mode=at", "holdfast.agent.unlockedTables=")) {
            String xid = shop.begin(account.add(5));
            server.kill();
            assertThat(shop.scenario(xid, "Sessions.proxied", account.update(1) + " and balance < 0"))
                    .contains("no confirmed match");

            server.revive();
            server.awaitReady();

            eventually(
                    () -> assertThat(server.get("transactions/" + xid).findValuesAsText("refused")).contains("true"));
        }
    }

    @Test
    void requestFailsIfItsVetoIsUndelivered() throws Exception {
        Account account = Dialect.MARIADB.database("orders").newAccount();
        try (Server server = Server.launch("seata.acceptedRisks: []");
                Application shop = new Application(ClientVersion.SELECTED, "shop", Dialect.MARIADB, List.of(server),
                        Application.WITH_AGENT, "driver.mode=at")) {
            String delivered = shop.begin();
            String caught = shop.begin();
            String handled = shop.begin();
            String flushed = shop.begin();
            String vetoed = "begin\nrollbackToSavepoint\nrollback";
            assertThat(shop.scenario("", "Provider.call", delivered, account.update(1))).contains("nothing has bound");
            assertThat(shop.scenario("", "Provider.flush", delivered, vetoed)).isEqualTo("200");
            server.kill();

            assertThat(shop.scenario("", "Provider.flush", flushed, vetoed)).isEqualTo("500");
            assertThatThrownBy(() -> shop.scenario("", "Provider.call", caught, account.update(1)))
                    .hasStackTraceContaining("has not received its veto");
            assertThatThrownBy(() -> shop.scenario("", "Provider.callFailing", handled, "200", "/failing"))
                    .isInstanceOf(ClientException.class);
        }
    }

    private static final class VersionProxy implements Endpoint, AutoCloseable {
        private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        private final List<Socket> clients = new CopyOnWriteArrayList<>();
        private final Server server;
        private volatile String suffix = "-holdfast";

        VersionProxy(Server server) throws IOException {
            this.server = server;
            Thread.startVirtualThread(this::accept);
        }

        /** The suffix must keep its length. */
        void reconnectAs(String other) throws IOException {
            suffix = other;
            for (Socket client : clients) {
                client.close();
            }
        }

        private void accept() {
            try {
                while (true) {
                    Socket client = listener.accept();
                    Socket target = new Socket(InetAddress.getLoopbackAddress(), server.seataPort());
                    clients.add(client);
                    Thread.startVirtualThread(() -> copy(client, target));
                    Thread.startVirtualThread(() -> copy(target, client));
                }
            } catch (IOException closed) {
                // The test has ended.
            }
        }

        private void copy(Socket from, Socket to) {
            byte[] buffer = new byte[65_536];
            try (from; to) {
                for (int length; (length = from.getInputStream().read(buffer)) > 0;) {
                    to.getOutputStream().write(new String(buffer, 0, length, StandardCharsets.ISO_8859_1)
                            .replace("-holdfast", suffix).getBytes(StandardCharsets.ISO_8859_1));
                }
            } catch (IOException closed) {
                // Either side has disconnected.
            }
        }

        @Override
        public int seataPort() {
            return listener.getLocalPort();
        }

        @Override
        public VersionProxy awaitReady() {
            server.awaitReady();
            return this;
        }

        @Override
        public void close() throws IOException {
            listener.close();
        }
    }
}
