package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Sagas that Seata's state machine engine runs. Each books a flight, a hotel and a car. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataStateMachineIT {

    private final Deployment deployment;
    private final Application agency;
    private final Order trip;

    SeataStateMachineIT(Dialect dialect) throws Exception {
        deployment = Deployment.on(dialect);
        agency = deployment.agency();
        trip = deployment.orders.newOrder();
    }

    private Application start(String name, int timeoutMillis) throws Exception {
        return deployment.start(name, Deployment.stateMachines(timeoutMillis, false));
    }

    private static void assumeClientCanRecover() {
        assumeFalse(ClientVersion.SELECTED.number().equals("2.2.0"),
                "this client looks for the engine only in its io.seata compatibility classes");
    }

    private void assertEnds(String xid, String status, String... effects) throws Exception {
        eventually(() -> assertThat(agency.status(xid)).isEqualTo(status));
        assertThat(trip.effects()).containsExactly(effects);

    }

    @Test
    void successfulMachineCommits() throws Exception {
        String xid = agency.runStateMachine("compensating", trip);

        assertEnds(xid, "Committed", "book flight", "book hotel", "book car");
    }

    // Scenario 23
    @Test
    void failedThirdStepIsCompensated() throws Exception {
        trip.fail("book car", 1);

        assertEnds(agency.runStateMachine("compensating", trip), "Rollbacked", "book flight", "book hotel",
                "release car", "release hotel", "release flight");
    }

    // Scenario 23
    @Test
    void serverRepeatsAFailedCompensation() throws Exception {
        assumeClientCanRecover();
        trip.fail("book car", 1);
        trip.fail("release hotel", 2);

        assertEnds(agency.runStateMachine("compensating", trip), "Rollbacked", "book flight", "book hotel",
                "release car", "release hotel", "release flight");
    }

    // Scenario 23
    @Test
    void serverDrivesAFailedStepForward() throws Exception {
        assumeClientCanRecover();
        trip.fail("book car", 2);

        assertEnds(agency.runStateMachine("persistent", trip), "Committed", "book flight", "book hotel", "book car");
    }

    @Test
    void machinesOfAKilledProcessRecoverByTheirStrategyAfterTheTimeout() throws Exception {
        assumeClientCanRecover();
        Order forward = deployment.orders.newOrder();
        haltDuring("compensating", trip);
        haltDuring("persistent", forward);

        try (Application _ = start("kiosk", 10_000)) {
            eventually(() -> assertThat(forward.effects()).containsExactly("book flight", "book hotel", "book car"));
            // The client orders reloaded states by their start time, which can be equal.
            eventually(() -> assertThat(trip.effects()).startsWith("book flight", "book hotel")
                    .contains("release hotel", "release flight").doesNotContain("book car"));
        }
    }

    @Test
    void machineWithoutAReportIsRecoveredAfterAServerKill() throws Exception {
        try (Server server = Server.launch().awaitReady()) {
            String xid;
            try (RawClient client = RawClient.java(server, "unheard")) {
                xid = client.call(Requests.beginStateMachine(5_000)).xid();
                server.killAndRestart();
            }

            try (RawClient client = RawClient.java(server, "unheard").offer("unheard#default_tx_group")) {
                assertThat(client.nextCall()).extracting(Received.Call::xid, Received.Call::isCommit)
                        .containsExactly(xid, false);
            }
        }
    }

    @Test
    void machineWithinAnotherTransactionDoesNotDecideIt() throws Exception {
        Application shop = deployment.shop();
        Account account = deployment.orders.newAccount();
        Order failed = deployment.orders.newOrder();
        failed.fail("book car", 1);
        try (Application nesting = start("nesting", 300_000)) {
            String rolledBack = shop.begin(account.add(1));
            nesting.join(rolledBack, new Step("stateMachine", "compensating", trip.id()));
            assertThat(shop.rollback(rolledBack)).isEqualTo("Rollbacked");

            String committed = shop.begin(account.add(10));
            nesting.join(committed, new Step("stateMachine", "compensating", failed.id()));
            assertThat(shop.commit(committed)).isEqualTo("Committed");
        }
        assertThat(account.balance()).isEqualTo(110);
    }

    private void haltDuring(String machine, Order order) throws Exception {
        order.haltAt("book car");
        try (Application kiosk = start("kiosk", 10_000)) {
            assertThatThrownBy(() -> kiosk.runStateMachine(machine, order)).hasMessageContaining("has ended");
        }
    }
}
