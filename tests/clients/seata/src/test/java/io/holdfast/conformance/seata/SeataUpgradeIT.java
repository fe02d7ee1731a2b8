package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Upgrades from the release a7d6b17a, whose guards locked a row in every database and recorded incidents. */
@Tag("nightly")
@EnabledIfSystemProperty(named = "holdfast.earlier", matches = ".+", disabledReason = "needs the earlier release: scripts/upgrade.sh a7d6b17a")
class SeataUpgradeIT {

    /** Only the risks without which that release admits no client that lacks its agent. */
    private static final String MODES = "--seata-accept=at-mode,tcc-mode,xa-drivers,legacy-xa,xa-prepare-on-close,"
            + "xa-running-rollbacks,xa-mysql-urls,legacy-postgres";
    private static final int INCIDENTS = 3;
    private static final int HOUR_MILLIS = 3_600_000;
    private static final int WRITERS = 3;
    private static final int COMMITS_PER_PHASE = 20;
    /** An idle client can take a minute to reconnect. */
    private static final Duration RECONNECT = Duration.ofMinutes(2);

    private static Server.Release earlier() {
        return new Server.Release(System.getProperty("holdfast.earlier"), List.of(MODES));
    }

    private static Application startShop(Dialect dialect, List<Server> servers) throws Exception {
        return new Application(ClientVersion.SELECTED, "shop", dialect, servers, "driver.mode=at",
                "driver.actions=Stock,Payment");
    }

    @ParameterizedTest
    @MethodSource(Dialect.SELECTED)
    void openTransactionsCompleteAndIncidentsCloseInBulk(Dialect dialect) throws Exception {
        Database orders = dialect.database("orders");
        Database billing = dialect.database("billing");
        try (Server server = Server.launch(earlier());
                Application shop = startShop(dialect, List.of(server));
                Application bank = new Application(ClientVersion.SELECTED, "bank", dialect, List.of(server),
                        "driver.mode=xa")) {
            for (int i = 0; i < INCIDENTS; i++) {
                // That release took the second line of an order for a retry of the first.
                shop.transactional(orders.newOrder().action("stock"), orders.newOrder().action("stock"));
            }
            List<String> incidents = server.get("transactions?incident=true").findValuesAsText("gid");
            assertThat(incidents).hasSize(INCIDENTS);
            String explanation = server.get("transactions/" + incidents.getFirst()).required("whyStuck").asText();

            Account kept = orders.newAccount();
            Account undone = orders.newAccount();
            Account changed = orders.newAccount();
            Account xaKept = billing.newAccount();
            Account xaUndone = orders.newAccount();
            Order confirmed = orders.newOrder();
            Order cancelled = orders.newOrder();
            Order retried = orders.newOrder();
            String atCommit = shop.begin(kept.add(5));
            String atRollback = shop.begin(undone.add(5));
            String tccCommit = shop.begin(confirmed.action("stock"));
            String tccRollback = shop.begin(cancelled.action("stock"));
            String xaCommit = bank.begin(xaKept.addWithXa(5));
            String xaRollback = bank.begin(xaUndone.addWithXa(5));
            retried.failUntilRepaired("confirm stock");
            shop.transactional(retried.action("stock"));
            String blocked = shop.begin(changed.add(5));
            orders.execute(changed.update(1));
            assertThat(shop.rollback(blocked)).isEqualTo("RollbackFailed");
            // That release holds the row under a name that all databases share.
            Account namesake = billing.newAccount(kept.id());
            assertLocked(shop, namesake);

            server.upgrade();

            eventually(RECONNECT, () -> shop.transactional(orders.newAccount().add(1)));
            for (Account account : List.of(kept, undone, changed)) {
                assertLocked(shop, account);
            }
            assertThat(server.command("tx", "list")).containsPattern(atCommit + " +at ")
                    .containsPattern(xaCommit + " +xa ").containsPattern(tccCommit + " +tcc ");
            assertThat(server.show(blocked)).contains("AT rollback is blocked", "tx retry");

            shop.commit(atCommit);
            shop.rollback(atRollback);
            shop.commit(tccCommit);
            shop.rollback(tccRollback);
            bank.commit(xaCommit);
            bank.rollback(xaRollback);
            retried.repair();
            orders.execute(changed.update(-1));
            server.command("tx", "retry", blocked);
            eventually(RECONNECT, () -> assertThat(server.unfinished()).isEqualTo(INCIDENTS));
            assertThat(List.of(kept.balance(), xaKept.balance())).containsOnly(105);
            assertThat(List.of(undone.balance(), changed.balance(), xaUndone.balance())).containsOnly(100);
            assertThat(confirmed.effects()).containsExactly("try stock", "confirm stock");
            assertThat(retried.effects()).containsExactly("try stock", "confirm stock");
            assertThat(cancelled.effects()).containsExactly("try stock", "cancel stock");
            assertThat(dialect.preparedTransactions()).isEmpty();
            String holder = shop.begin(kept.add(1), undone.add(1), changed.add(1));
            shop.transactional(namesake.add(1));
            shop.commit(holder);
            assertThat(server.get("transactions?type=xa").findValuesAsText("gid")).contains(xaCommit, xaRollback)
                    .doesNotContain(atCommit, tccCommit);

            assertThat(server.command("tx", "list", "--incidents")).contains(incidents);
            assertThat(server.show(incidents.getFirst())).contains("(incident)", explanation);
            server.command("tx", "settle", "--incidents", "--reason=reviewed", "--confirm-count=" + INCIDENTS);
            eventually(() -> assertThat(server.unfinished()).isZero());
            assertThat(server.show(incidents.getFirst())).contains("(incident)", "reviewed");
        }
    }

    /** Each version leads the other for a while, and takes over the locks that the other has granted. */
    @ParameterizedTest
    @MethodSource(Dialect.SELECTED)
    void clusterIsUpgradedNodeByNodeUnderLoad(Dialect dialect) throws Exception {
        Database orders = dialect.database("orders");
        List<Server> nodes = Server.launchCluster(earlier(), 3);
        try (Application shop = startShop(dialect, nodes)) {
            lead(nodes, 0);
            eventually(() -> shop.transactional(orders.newAccount().add(1)));
            List<Hold> holds = new ArrayList<>();
            try (Transfers transfers = new Transfers(shop, dialect, WRITERS);
                    Purchases purchases = new Purchases(shop, orders)) {
                List<Change> changes = List.of(nodes.get(1)::upgrade, () -> lead(nodes, 1), () -> lead(nodes, 0),
                        nodes.get(2)::upgrade, nodes.get(0)::upgrade);
                for (Change change : changes) {
                    eventually(RECONNECT, () -> holds.add(Hold.begin(shop, orders)));
                    change.apply();
                    transfers.awaitCommits(COMMITS_PER_PHASE);
                    purchases.awaitCommits(COMMITS_PER_PHASE);
                    holds.forEach(hold -> assertLocked(shop, hold.account));
                }
                transfers.stop();
                purchases.stop();

                for (Hold hold : holds) {
                    eventually(RECONNECT, () -> assertThat(shop.rollback(hold.xid)).isEqualTo("Rollbacked"));
                    assertThat(hold.account.balance()).isEqualTo(100);
                }
                transfers.assertConsistent();
                purchases.assertConsistent();
            }
        } finally {
            nodes.forEach(Server::close);
        }
    }

    private interface Change {
        void apply() throws Exception;
    }

    /** An undecided write. */
    private record Hold(Account account, String xid) {
        static Hold begin(Application shop, Database orders) throws Exception {
            Account account = orders.newAccount();
            return new Hold(account, shop.join(shop.begin(HOUR_MILLIS), account.add(5)));
        }
    }

    private static void lead(List<Server> nodes, int index) {
        eventually(() -> {
            nodes.get(index).command("members", "lead", "n" + index);
            assertThat(nodes.get(index).get("cluster").path("leader").asText()).isEqualTo("n" + index);
        });
    }

    /** Only a request that was lost with its node is repeated. A write that passes changes the balance for good. */
    private static void assertLocked(Application shop, Account account) {
        eventually(() -> {
            assertThatThrownBy(() -> shop.transactional(account.add(1_000))).hasMessageContaining("Lock");
            assertThat(account.balance()).isLessThan(1_000);
        });
    }
}
