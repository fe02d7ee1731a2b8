package io.holdfast.tests.move.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.process.ServerProcess;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The phases of the migration. Each one verifies its result while the shops keep sending transfers. Not thread-safe. */
final class Scenario {

    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final long POLL_MILLIS = 500;
    /** Each flow while it commits, and all except the two message flows while they roll back. */
    private static final int STUCK_TRANSFERS = 2 * Ledger.FLOWS - 2;
    /** At least half a minute of traffic, which outlasts the proxies' leases and the window of the gates. */
    private static final int TRANSFERS_WITHOUT_DTM = 400;
    private static final String STUCK = "merchant = 'stuck'";
    private static final String COMMITTED = "outcome = 'committed' and actual = 'committed'";
    private static final String UNFINISHED_ON_DTM = "select gid from dtm.trans_global where status not in ('succeed', 'failed')";

    /** dtm responds with FAILURE for a Saga that it has yet to finish, even if the Saga commits later. */
    private static final String FALSE_FAILURE = "mode = 'saga' and error like '%wait result not return success%' and "
            + Ledger.ON_DTM;

    private interface Check {
        void run() throws Exception;
    }

    private final long startNanos = System.nanoTime();
    private final Processes processes;
    private final DtmPlatform platform;
    private final Migration migration;
    private final Ledger ledger;
    /** Selects the transfers that may fail because a process was killed. */
    private String disturbed = "false";

    Scenario(Processes processes, DtmPlatform platform, Migration migration) {
        this.processes = processes;
        this.platform = platform;
        this.migration = migration;
        ledger = platform.ledger();
    }

    void runOnDtm() throws Exception {
        phase("dtm alone");
        platform.startShops(platform.dtmUrl(), "dtmservice");
        awaitAllFlows(Ledger.ON_DTM);
        beginStuckTransfers();
    }

    void deployProxies() throws Exception {
        phase("plan");
        migration.createJournal();
        migration.run(0, "plan");
        phase("proxies at 0%");
        migration.startProxiesAndController();
        platform.stopShops();
        platform.startShops(migration.proxyUrl(), Migration.PROXY_KEY);
        advance("0%");
        migration.run(0, "status");
        assertRouted("true", Ledger.ON_DTM);
        beginStuckTransfers();
    }

    void routeOneMerchant() throws Exception {
        phase("merchant rule");
        addCanary("canary");
        assertRouted("merchant = 'canary'", "not " + Ledger.ON_DTM);
        assertRouted("merchant = 'regular'", Ledger.ON_DTM);
    }

    void routeHalf() throws Exception {
        advance("50%");
        addCanary("second");
        assertThat(migration.run(0, "status")).contains("payments   50%").doesNotContain("closed gate");
        String regular = ledger.fromNow() + " and merchant = 'regular' and ";
        awaitAllFlows(regular + Ledger.ON_DTM);
        awaitAllFlows(regular + "not " + Ledger.ON_DTM);
    }

    private void addCanary(String merchant) throws Exception {
        migration.addCanary(merchant);
        await(() -> assertThat(activeRules()).contains('"' + merchant + '"'));
    }

    private String activeRules() throws SQLException {
        return ledger.rows("select document from journal.holdfast_rules order by revision desc limit 1").getFirst()
                .strip();
    }

    private void assertEtcdHasTheActiveRules() throws Exception {
        assertThat(migration.fetchRules()).as("rules in etcd").isEqualTo(activeRules());
    }

    void restartProxiesInTurn() throws Exception {
        for (String proxy : Migration.PROXIES.keySet()) {
            phase("restart " + proxy);
            processes.stop(proxy);
            processes.startAgain(proxy);
            migration.awaitProxy(proxy);
            awaitAllFlows(ledger.fromNow());
        }
    }

    /** The controller stays down meanwhile. Otherwise it would roll back, and the later kills would hit an idle cluster. */
    void killEachProcess() throws Exception {
        phase("kill guard");
        processes.kill("guard");
        String first = ledger.rows("select coalesce(min(if(outcome = 'pending', id, null)), max(id)) from transfer")
                .getFirst();
        disturbed = "id >= " + first;
        ServerGroup cluster = migration.cluster();
        int leader = cluster.awaitLeader();
        for (int i = 0; i < cluster.servers().size(); i++) {
            ServerProcess node = cluster.get((leader + i) % cluster.servers().size());
            phase("kill node " + node.url());
            node.sigkill();
            node.startAgain();
            node.awaitListening();
            awaitRecovery();
        }
        for (String name : List.of("route-1", "route-2", "dtm", "bank-http", "bank-grpc", "shop-http", "shop-grpc",
                "mariadb", "etcd")) {
            phase("kill " + name);
            processes.kill(name);
            processes.startAgain(name);
            platform.awaitDatabase();
            if (Migration.PROXIES.containsKey(name)) {
                migration.awaitProxy(name);
            }
            awaitRecovery();
        }
        processes.startAgain("guard");
        phase("recovery");
        await(() -> assertThat(ledger.rows("xa recover")).as("XA branches that lock accounts")
                .allMatch(row -> row.contains("stuck-")));
        String last = ledger.rows("select max(id) from transfer").getFirst();
        disturbed += " and id <= " + last;
        settleFalseFailures();
    }

    /** Reconciliation must report these Sagas and nothing else. */
    private void settleFalseFailures() throws Exception {
        await(() -> ledger.assertNoTransfer("unfinished on dtm",
                FALSE_FAILURE + " and gid in (" + UNFINISHED_ON_DTM + ")"));
        List<String> expected = ledger.gids(FALSE_FAILURE + " and actual = 'committed'"
                + " and gid in (select gid from journal.holdfast_journal where told = 'no')");
        await(() -> assertThat(ledger.rows("select gid from journal.holdfast_journal where problem is not null"))
                .as("need manual review").containsExactlyInAnyOrderElementsOf(expected));
        for (String gid : expected) {
            migration.settle(gid, "dtm responded with FAILURE too early");
        }
    }

    private void awaitRecovery() throws Exception {
        awaitAllFlows(ledger.fromNow() + " and not " + Ledger.ON_DTM);
    }

    void rollBack() throws Exception {
        phase("rollback");
        migration.run(0, "rollback");
        assertEtcdHasTheActiveRules();
        assertRouted("true", Ledger.ON_DTM);
    }

    void drain() throws Exception {
        for (String step : List.of("0%", "50%", "100%", "drain")) {
            advance(step);
        }
        assertRouted("true", "not " + Ledger.ON_DTM);
        phase("finish is blocked");
        migration.run(0, "key");
        assertThat(migration.run(1, "finish", finishOptions())).contains("unfinished");
        assertThat(ledger.rows(UNFINISHED_ON_DTM)).containsAll(ledger.gids(STUCK));
    }

    void killTakeover() throws Exception {
        phase("kill takeover");
        migration.start("takeover", "--callers-moved");
        processes.await("takeover", "stops a transaction on dtm",
                () -> !ledger.rows("select gid from dtm.trans_global where status = 'failed' and gid like 'stuck-%'")
                        .isEmpty());
        processes.kill("takeover");
    }

    void takeOver() throws Exception {
        phase("takeover");
        // Some workflows began before their shops used the proxies.
        migration.runUntilAccepted("takeover", "--callers-moved");
        assertThat(ledger.rows(UNFINISHED_ON_DTM)).as("unfinished on dtm").isEmpty();
        assertThat(migration.gids("")).as("on the cluster").containsAll(ledger.gids(STUCK));
        platform.endOutage();
        await(() -> ledger.assertNoTransfer("still stuck",
                STUCK + " and actual <> if(declined, 'rejected', 'committed')"));
    }

    void finish() throws Exception {
        phase("finish");
        assertThat(migration.gids("status=succeed")).as("succeeded on both engines")
                .doesNotContainAnyElementsOf(ledger.rows("select gid from dtm.trans_global where status = 'succeed'"));
        migration.runUntilAccepted("finish", finishOptions());
        assertThat(processes.directory().resolve("report.json.sig")).isNotEmptyFile();
        awaitAllFlows(ledger.fromNow());
        assertEtcdHasTheActiveRules();
        assertThat(migration.run(0, "status")).contains("is finished");
    }

    /** All flows ran on dtm directly until the proxies were deployed. */
    private static String[] finishOptions() {
        return Stream.concat(Stream.of("--quiet=10s"),
                DtmPlatform.FLOWS.stream().map(flow -> "--moved=" + flow)).toArray(String[]::new);
    }

    void runWithoutDtm() throws Exception {
        phase("dtm is stopped");
        processes.stop("dtm");
        String throughProxy = ledger.fromNow()
                + " and gid in (select gid from journal.holdfast_journal where instance <> 'adopted')";
        awaitAllFlows(throughProxy);
        await(() -> assertThat(ledger.gids(throughProxy + " and outcome <> 'pending'").size())
                .as("transfers through the proxies without dtm").isGreaterThanOrEqualTo(TRANSFERS_WITHOUT_DTM));
        restartProxiesInTurn();
        phase("the cluster alone");
        platform.stopShops();
        ServerGroup cluster = migration.cluster();
        String follower = cluster.urls().get((cluster.awaitLeader() + 1) % cluster.urls().size());
        platform.startShops(follower, Migration.CLUSTER_KEY);
        processes.stop("guard");
        for (String proxy : Migration.PROXIES.keySet()) {
            processes.stop(proxy);
        }
        migration.run(0, "delete-rules");
        awaitAllFlows(ledger.fromNow());
        platform.stopShops();
        migration.assertRunbookIsCovered();
    }

    void audit() throws Exception {
        phase("audit");
        await(() -> {
            for (String status : List.of("prepared", "submitted", "aborting")) {
                assertThat(migration.gids("status=" + status)).as("%s on the cluster", status).isEmpty();
            }
        });
        ledger.assertBalanced();
        ledger.assertNoTransfer("requests without a response", "outcome = 'pending' and not (" + disturbed + ")");
        // A stuck Saga was only accepted, as its shop does not wait.
        ledger.assertNoTransfer("outcomes that contradict the effects",
                "outcome in ('committed', 'rejected') and outcome <> actual"
                        + " and not (mode = 'saga' and " + STUCK + " or " + FALSE_FAILURE + ")");
        assertThat(migration.gids("status=succeed")).as("succeeded on the cluster, or copied from dtm")
                .containsExactlyInAnyOrderElementsOf(ledger.gids("actual = 'committed'"));
        phase("passed: "
                + ledger.rows("select count(*), outcome from transfer where not " + STUCK + " group by outcome"));
    }

    /** Never overrides a gate, and fails if the controller rolls back meanwhile. */
    private void advance(String step) throws Exception {
        phase("advance to " + step);
        String revisions = "select * from journal.holdfast_rules";
        int before = ledger.rows(revisions).size();
        assertThat(migration.runUntilAccepted("advance")).contains("is at " + step + " ");
        assertThat(ledger.rows(revisions)).as("revisions of the rules").hasSize(before + 1);
        assertEtcdHasTheActiveRules();
    }

    private void beginStuckTransfers() throws Exception {
        int before = ledger.gids(STUCK).size();
        platform.beginStuckTransfers();
        await(() -> assertThat(ledger.gids(STUCK + " and outcome <> 'pending' and gid in (" + UNFINISHED_ON_DTM + ")"))
                .as("stuck on dtm").hasSize(before + STUCK_TRANSFERS));
    }

    private void assertRouted(String transfers, String engine) throws Exception {
        String selected = ledger.fromNow() + " and " + transfers;
        awaitAllFlows(selected);
        // Messages alternate between a topic and an address.
        awaitAllFlows(ledger.fromNow() + " and " + transfers);
        ledger.assertNoTransfer("transfers on the wrong engine",
                selected + " and outcome <> 'pending' and not (" + engine + ")");
    }

    private void awaitAllFlows(String condition) throws Exception {
        await(() -> assertThat(ledger.flows(COMMITTED + " and " + condition))
                .as("flows that committed with %s", condition)
                .hasSize(Ledger.FLOWS));
    }

    /** Repeats a check until it passes. A failed request ends the wait at once. */
    private void await(Check check) throws Exception {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            assertNoFailedRequest();
            try {
                check.run();
                return;
            } catch (AssertionError e) {
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
            }
            Eventually.pass(POLL_MILLIS);
        }
    }

    private void assertNoFailedRequest() throws SQLException {
        ledger.assertNoTransfer("failed requests",
                "outcome not in ('pending', if(declined, 'rejected', 'committed')) and not ("
                        + STUCK + " or " + disturbed + ")");
    }

    private void phase(String name) throws SQLException {
        assertNoFailedRequest();
        System.out.printf("%4d s  %s%n", Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(), name);
    }
}
