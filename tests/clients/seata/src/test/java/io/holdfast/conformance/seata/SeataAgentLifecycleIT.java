package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Phase 2 runs only while its application has all its beans. */
@Tag("nightly")
class SeataAgentLifecycleIT {

    @AutoClose
    private final Server server;
    @AutoClose
    private @Nullable RawClient launcher;
    private final Order order;

    SeataAgentLifecycleIT() throws Exception {
        server = Server.launch("seata.acceptedRisks: []").awaitReady();
        order = Dialect.MARIADB.database("orders").newOrder();
    }

    private Application launch(String... properties) throws Exception {
        return new Application(ClientVersion.SELECTED, "ledger", Dialect.MARIADB, List.of(server), properties);
    }

    /** Connects only now, because the server closes an idle connection. */
    private void decide(byte[] request) throws Exception {
        launcher = RawClient.java(server, "launcher");
        launcher.send(request);
    }

    private String reserve(Application ledger) {
        ledger.scenario("", "BootService.start");
        String xid = ledger.begin();
        ledger.scenario(xid, "BootService.reserve", order.id());
        return xid;
    }

    private String reserveAndCrash() throws Exception {
        try (Application ledger = launch(Application.WITH_AGENT)) {
            return reserve(ledger);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"bean", "runner"})
    void confirmWaitsForTheEndOfTheStartup(String stage) throws Exception {
        String xid = reserveAndCrash();
        try (Application ledger = launch(Application.WITH_AGENT, "driver.pause=" + stage)) {
            ledger.scenario("", "BootService.start");
            decide(Requests.commit(xid));
            eventually(() -> assertThat(ledger.output()).contains("phase 2 is postponed"));

            ledger.scenario("", "BootService.resume");

            eventually(() -> assertThat(order.effects()).containsExactly("credit"));
        }
    }

    @Test
    void runnerCompletesItsOwnTransactions() throws Exception {
        try (Application ledger = launch(Application.WITH_AGENT, "driver.pause=end")) {
            ledger.scenario("", "BootService.start", order.id());

            eventually(() -> assertThat(order.effects()).containsExactly("credit"));
        }
    }

    @Test
    void waiverAdmitsPhaseTwoBesideAnEndlessRunner() throws Exception {
        String xid = reserveAndCrash();
        try (Application ledger = launch(Application.WITH_AGENT, "driver.pause=end",
                "holdfast.agent.acceptUnfinishedRunners=true")) {
            ledger.scenario("", "BootService.start");
            decide(Requests.commit(xid));

            eventually(() -> assertThat(order.effects()).containsExactly("credit"));
        }
    }

    @Test
    void shutdownWaitsForARunningConfirm() throws Exception {
        try (Application ledger = launch(Application.WITH_AGENT, "driver.pause=confirm")) {
            decide(Requests.commit(reserve(ledger)));
            ledger.scenario("", "BootService.closeWhilePaused");

            ledger.scenario("", "BootService.resume");

            eventually(() -> assertThat(order.effects()).containsExactly("credit"));
        }
    }

    @Test
    void confirmThatOutlastsTheShutdownIsAnIncident() throws Exception {
        try (Application ledger = launch(Application.WITH_AGENT, "driver.pause=confirm")) {
            String xid = reserve(ledger);
            decide(Requests.commit(xid));

            ledger.scenario("", "BootService.closeWhilePaused");

            eventually(() -> assertThat(server.output()).contains("destroyed its beans", xid + ":late:"));
        }
    }

    @Test
    void cancelFindsItsRenamedFenceAfterACleanupAndARestart() throws Exception {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("2.0"), "older clients apply the name at startup");
        Database database = order.database();
        database.execute(Database.FENCE_TABLE.replace("tcc_fence_log", "stock_fence_log"));
        String xid;
        try (Application ledger = launch(Application.WITH_AGENT, "driver.actions=Fenced")) {
            ledger.scenario("", "RenamedFence.configure", "stock_fence_log");
            xid = ledger.begin();
            ledger.scenario(xid, "Fenced.execute");
            database.execute(
                    "insert into stock_fence_log values ('" + xid + "', 1, 'other', 3, '2020-01-01', '2020-01-01')");
            assertThat(ledger.scenario("", "RenamedFence.clean")).isEqualTo("1");
        }
        database.execute(Database.FENCE_TABLE.replace("tcc_fence_log", "later_fence_log"));
        try (Application ledger = launch(Application.WITH_AGENT, "driver.actions=Fenced")) {
            ledger.scenario("", "RenamedFence.configure", "later_fence_log");
            decide(Requests.rollback(xid));

            eventually(() -> assertThat(ledger.output()).contains("its Try has used the table stock_fence_log"));
            assertThat(database.column("select status from later_fence_log")).isEmpty();
        }
        try (Application ledger = launch(Application.WITH_AGENT, "driver.actions=Fenced")) {
            ledger.scenario("", "RenamedFence.configure", "stock_fence_log");

            eventually(() -> assertThat(database.column("select status from stock_fence_log")).containsExactly("3"));
        }
    }
}
