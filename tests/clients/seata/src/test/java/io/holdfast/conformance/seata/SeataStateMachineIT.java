package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Sagas that Seata's state machine engine runs. Each books a flight, a hotel and a car. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataStateMachineIT {

    private static final Map<Dialect, Application> AGENCIES = new EnumMap<>(Dialect.class);

    private final Dialect dialect;
    private final Deployment deployment;
    private final Application agency;
    private final Order trip;

    SeataStateMachineIT(Dialect dialect) throws Exception {
        this.dialect = dialect;
        deployment = Deployment.on(dialect);
        Application running = AGENCIES.get(dialect);
        agency = running == null ? start("agency", 300_000, true) : running;
        AGENCIES.put(dialect, agency);
        trip = deployment.orders.newOrder();
    }

    @AfterAll
    static void stopAgencies() {
        AGENCIES.values().forEach(Application::close);
    }

    private Application start(String name, int timeoutMillis, boolean registersBranches) throws Exception {
        return deployment.start(name, properties(timeoutMillis, registersBranches));
    }

    private static String[] properties(int timeoutMillis, boolean registersBranches) {
        return new String[]{"driver.machines=" + Workspace.DRIVER.toUri() + "*.json",
                "driver.machineTimeoutMillis=" + timeoutMillis,
                "client.rm.sagaBranchRegisterEnable=" + registersBranches};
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
        assertThat(deployment.server.output()).doesNotContain(xid + ":late:");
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

        try (Application _ = start("kiosk", 10_000, false)) {
            eventually(() -> assertThat(forward.effects()).containsExactly("book flight", "book hotel", "book car"));
            // The client orders reloaded states by their start time, which can be equal.
            eventually(() -> assertThat(trip.effects()).startsWith("book flight", "book hotel")
                    .contains("release hotel", "release flight").doesNotContain("book car"));
        }
    }

    @Test
    void machineIsRecoveredOnlyByAnOperatorIfItsReportMayBeLost() throws Exception {
        try (Server server = Server
                .launch("seata.acceptedRisks: [at-mode, tcc-mode, saga-actions, state-machines, legacy-state-machines, shared-expressions, state-machine-timeouts]")
                .awaitReady()) {
            String xid;
            try (RawClient client = RawClient.java(server, "unheard")) {
                xid = client.call(Requests.beginStateMachine(5_000)).xid();
                server.killAndRestart();
            }
            eventually(() -> assertThat(server.get("transactions/" + xid).toString())
                    .contains("may have succeeded without a report"));

            try (RawClient client = RawClient.java(server, "unheard").offer("unheard#default_tx_group")) {
                forceRetry(server, xid);
                assertThat(client.nextCall().isCommit()).isFalse();
            }
        }
    }

    @Test
    void machineIsContinuedAutomaticallyOnlyWhileItsClientWouldRefuseACrashedOne() throws Exception {
        try (Server strict = Server
                .launch("seata.acceptedRisks: [at-mode, tcc-mode, saga-actions, state-machines, legacy-state-machines, shared-expressions]")
                .awaitReady();
                RawClient client = RawClient.java(strict, "forward")) {
            String old = client.call(Requests.beginStateMachine(10_000)).xid();
            client.call(Requests.report(old, Received.COMMIT_RETRYING));
            eventually(
                    () -> assertThat(strict.get("transactions/" + old).toString()).contains("or begun to compensate"));

            client.offer("forward#default_tx_group");
            String recent = client.call(Requests.beginStateMachine(300_000)).xid();
            client.call(Requests.report(recent, Received.COMMIT_RETRYING));
            Received.Call automatic = client.nextCall();
            assertThat(automatic.xid()).isEqualTo(recent);
            client.complete(automatic);

            forceRetry(strict, old);
            assertThat(client.nextCall().xid()).isEqualTo(old);
            client.call(Requests.report(old, Received.COMMITTED));
            eventually(() -> assertThat(strict.get("transactions/" + old + ":late:recovery").toString())
                    .contains("after a recovery"));
        }
    }

    @Test
    void machineThatSucceedsAfterItsTimeoutIsNotCompensated() throws Exception {
        trip.exceedTimeoutAt("book car");
        try (Server strict = Server.launch(
                "seata.acceptedRisks: [at-mode, tcc-mode, saga-actions, state-machines, legacy-state-machines, shared-expressions]");
                Application slow = new Application(ClientVersion.SELECTED, "slow", dialect, List.of(strict),
                        properties(10_000, false))) {
            String xid = slow.runStateMachine("compensating", trip);

            eventually(() -> assertThat(strict.get("transactions/" + xid).toString())
                    .contains("may have succeeded without a report"));
            assertThat(trip.effects()).containsExactly("book flight", "book hotel", "book car");
        }
    }

    @Test
    void machineWithinAnotherTransactionFollowsItsDecision() throws Exception {
        assumeClientCanRecover();
        try (Application nesting = start("nesting", 300_000, false)) {
            Order unfinished = deployment.orders.newOrder();
            unfinished.fail("book car", 1);
            String committed = withMachine(nesting, "persistent", unfinished);
            assertThat(nesting.commit(committed)).isEqualTo("CommitRetrying");
            forceRetry(deployment.server, committed);
            eventually(() -> assertThat(unfinished.effects()).containsExactly("book flight", "book hotel", "book car"));

            String xid = withMachine(nesting, "compensating", trip);
            assertThat(nesting.rollback(xid)).isEqualTo("RollbackRetrying");
            forceRetry(deployment.server, xid);
            eventually(() -> assertThat(nesting.status(xid)).isEqualTo("Rollbacked"));
            assertThat(trip.effects()).contains("release car", "release hotel", "release flight");
        }
    }

    @Test
    void reportThatItsEndedTransactionCannotHandleIsKeptForAnOperator() throws Exception {
        try (RawClient client = RawClient.java(deployment.server, "belated")) {
            String succeeded = client.call(Requests.beginStateMachine(300_000)).xid();
            client.call(Requests.report(succeeded, Received.COMMITTED));
            client.call(Requests.report(succeeded, Received.ROLLBACK_RETRYING));
            String outer = client.begin();
            client.call(Requests.rollback(outer));
            client.call(Requests.report(outer, Received.COMMITTED));

            for (String xid : List.of(succeeded, outer)) {
                eventually(() -> assertThat(deployment.server.get("transactions/" + xid + ":late:-1").toString())
                        .contains("can no longer handle"));
            }
        }
    }

    @Test
    void endAfterARecoveryIsFlagged() throws Exception {
        try (RawClient client = RawClient.java(deployment.server, "wavering")) {
            String abandoned = client.call(Requests.beginStateMachine(300_000)).xid();
            client.call(Requests.report(abandoned, Received.COMMIT_RETRYING));
            client.call(Requests.report(abandoned, Received.FINISHED));
            String compensated = client.call(Requests.beginStateMachine(300_000)).xid();
            client.call(Requests.report(compensated, Received.ROLLBACK_RETRYING));
            client.call(Requests.report(compensated, Received.ROLLBACKED));
            String empty = client.call(Requests.beginStateMachine(1)).xid();
            eventually(() -> assertThat(deployment.server.get("transactions/" + empty).toString())
                    .contains("no Seata client"));
            client.call(Requests.report(empty, Received.COMMITTED));
            String missing = client.offer("wavering#default_tx_group").call(Requests.beginStateMachine(300_000)).xid();
            client.call(Requests.report(missing, Received.COMMIT_RETRYING));
            client.complete(client.nextCall());

            for (String xid : List.of(abandoned, compensated, empty, missing)) {
                eventually(() -> assertThat(deployment.server.get("transactions/" + xid + ":late:recovery").toString())
                        .contains("after a recovery"));
            }
        }
    }

    @Test
    void commitAfterItsMachineWasCompensatedIsFlagged() throws Exception {
        try (RawClient client = RawClient.java(deployment.server, "heedless")) {
            String xid = client.begin();
            client.call(Requests.report(xid, Received.ROLLBACKED));
            client.call(Requests.commit(xid));

            eventually(() -> assertThat(deployment.server.get("transactions/" + xid + ":late:-1").toString())
                    .contains("committed although"));
        }
    }

    private static void forceRetry(Server server, String xid) throws Exception {
        String retry = "transactions/" + xid + "/operator/retry";
        assertThat(server.post("../dtmsvr/resetNextCronTime", Map.of("gid", xid))).isEqualTo(409);
        assertThat(server.post("../dtmsvr/forceStop", Map.of("gid", xid))).isEqualTo(409);
        assertThat(server.post(retry, Map.of())).isEqualTo(409);
        assertThat(server.post(retry, Map.of("force", true))).isEqualTo(200);
    }

    private static String withMachine(Application application, String machine, Order order) {
        String xid = application.begin();
        application.join(xid, new Step("stateMachine", machine, order.id()));
        return xid;
    }

    private void haltDuring(String machine, Order order) throws Exception {
        order.haltAt("book car");
        try (Application kiosk = start("kiosk", 10_000, false)) {
            assertThatThrownBy(() -> kiosk.runStateMachine(machine, order)).hasMessageContaining("has ended");
        }
    }
}
