package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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
    private final RawClient launcher;
    private final Order order;

    SeataAgentLifecycleIT() throws Exception {
        server = Server.launch("seata.acceptedRisks: []").awaitReady();
        launcher = RawClient.java(server, "launcher");
        order = Dialect.MARIADB.database("orders").newOrder();
    }

    private Application launch(String... properties) throws Exception {
        return new Application(ClientVersion.SELECTED, "ledger", Dialect.MARIADB, List.of(server), properties);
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
            launcher.send(Requests.commit(xid));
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
            launcher.send(Requests.commit(xid));

            eventually(() -> assertThat(order.effects()).containsExactly("credit"));
        }
    }

    @Test
    void shutdownWaitsForARunningConfirm() throws Exception {
        try (Application ledger = launch(Application.WITH_AGENT, "driver.pause=confirm")) {
            launcher.send(Requests.commit(reserve(ledger)));
            ledger.scenario("", "BootService.closeWhilePaused");

            ledger.scenario("", "BootService.resume");

            eventually(() -> assertThat(order.effects()).containsExactly("credit"));
        }
    }

    @Test
    void confirmThatOutlastsTheShutdownIsAnIncident() throws Exception {
        try (Application ledger = launch(Application.WITH_AGENT, "driver.pause=confirm")) {
            String xid = reserve(ledger);
            launcher.send(Requests.commit(xid));

            ledger.scenario("", "BootService.closeWhilePaused");

            eventually(() -> assertThat(server.output()).contains("destroyed its beans", xid + ":late:"));
        }
    }
}
