package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Three nodes, with killed leaders. */
@Tag("nightly")
class SeataClusterIT {

    private static final int WRITERS = 4;
    private static final int TRANSFERS_PER_PHASE = 30;

    private static List<Server> nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = Server.launchCluster(3);
    }

    @BeforeEach
    void reviveNodes() throws Exception {
        for (Server node : nodes) {
            node.revive();
        }
        nodes.forEach(Server::awaitReady);
        for (Server node : nodes) {
            eventually(() -> {
                try (RawClient client = RawClient.java(node, "probe")) {
                    assertThat(client.call(Requests.commit(client.begin())).status()).isEqualTo(Received.COMMITTED);
                }
            });
        }
    }

    @AfterAll
    static void stop() {
        nodes.forEach(Server::close);
    }

    private static Server leader() throws Exception {
        return nodes.get(Integer.parseInt(nodes.getFirst().get("cluster").path("leader").asText().substring(1)));
    }

    private static List<Server> followers() throws Exception {
        List<Server> followers = new ArrayList<>(nodes);
        followers.remove(leader());
        return followers;
    }

    // Scenario 25; weakness 12
    @ParameterizedTest
    @MethodSource(Dialect.SELECTED)
    void leaderKillUnderLoadKeepsSumsLocksAndUndecidedTransactions(Dialect dialect) throws Exception {
        Database orders = dialect.database("orders");
        try (Application shop = new Application(ClientVersion.SELECTED, "shop", dialect, nodes, "driver.mode=at",
                "driver.actions=Stock"); Transfers load = new Transfers(shop, dialect, WRITERS)) {
            Account held = orders.newAccount();
            Order order = orders.newOrder();
            String undecided = shop.begin(held.add(5), order.action("stock"));
            load.awaitCommits(TRANSFERS_PER_PHASE);

            leader().kill();
            load.awaitCommits(TRANSFERS_PER_PHASE);
            load.stop();
            if (!ClientVersion.SELECTED.isAtLeast("1.5")) {
                // These clients never exclude a listed node.
                reviveNodes();
            }

            // The client keeps trying the dead node until it has checked its connections.
            eventually(() -> assertThatThrownBy(() -> shop.transactional(held.add(1))).hasMessageContaining("Lock"));
            eventually(Duration.ofMinutes(2), () -> assertThat(shop.commit(undecided)).startsWith("Commit"));
            eventually(() -> assertThat(order.effects()).containsExactly("try stock", "confirm stock"));
            assertThat(held.balance()).isEqualTo(105);
            load.assertConsistent();
        }
    }

    // Scenarios 22 and 25
    @ParameterizedTest
    @MethodSource(Dialect.SELECTED)
    void preparedXaBranchesCommitUnderTheNextLeader(Dialect dialect) throws Exception {
        Account payer = dialect.database("orders").newAccount();
        Account payee = dialect.database("billing").newAccount();
        try (Application bank = new Application(ClientVersion.SELECTED, "bank", dialect, followers(),
                "driver.mode=xa")) {
            String xid = bank.begin(payer.addWithXa(-30), payee.addWithXa(30));

            leader().kill();

            assertThat(bank.commit(xid)).isIn("Committed", "CommitRetrying");
            eventually(() -> assertThat(List.of(payer.balance(), payee.balance())).containsExactly(70, 130));
            assertThat(dialect.preparedTransactions()).isEmpty();
        }
    }

    @Test
    void goClientMayRespondAtAnotherNode() throws Exception {
        List<Server> followers = followers();
        try (RawClient called = RawClient.go(followers.getFirst(), "wanderer").offer("stock");
                RawClient responding = RawClient.go(followers.getLast(), "wanderer")) {
            int commit = called.send(Requests.commit(called.begin(Requests.TCC, "stock", "")));

            responding.complete(called.nextCall());

            assertThat(called.response(commit).status()).isEqualTo(Received.COMMITTED);
        }
    }

    @Test
    void followerHidesTheElectionFromItsClients() throws Exception {
        try (RawClient client = RawClient.java(followers().getFirst(), "patient")) {
            String xid = client.begin(Requests.AT, "jdbc:mysql://db.invalid/shop", "account:1");

            leader().kill();

            Received response = client.call(Requests.commit(xid));
            assertThat(List.of(response.type(), response.status())).containsExactly(8, Received.COMMITTED);
        }
    }

    @Test
    void stateMachineIsRecoveredWhileANodeIsDown() throws Exception {
        try (RawClient client = RawClient.java(leader(), "agency").offer("agency#default_tx_group")) {
            followers().getFirst().kill();

            String xid = client.call(Requests.beginStateMachine(1_000)).xid();

            Received.Call recovery = client.nextCall();
            client.complete(recovery);
            assertThat(recovery.xid()).isEqualTo(xid);
        }
    }

    // Weakness 5
    @Test
    void commitThatCannotBeStoredIsNotAcknowledged() throws Exception {
        try (RawClient client = RawClient.java(leader(), "isolated")) {
            String xid = client.begin();
            for (Server follower : followers()) {
                follower.kill();
            }

            assertThat(client.call(Requests.commit(xid)).type()).as("the type of the response").isNotEqualTo(8);
        }
    }
}
