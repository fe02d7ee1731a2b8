package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The guards for the reports of state machines. */
@Tag("nightly")
class SeataMachineGuardsIT {

    private static final String DATABASE = "jdbc:postgresql://db.invalid/bank";

    @AutoClose
    private static Server server;
    @AutoClose
    private final RawClient orders;
    @AutoClose
    private final RawClient payments;

    SeataMachineGuardsIT() throws Exception {
        orders = RawClient.java(server, "orders");
        payments = RawClient.java(server, "payments");
    }

    @BeforeAll
    static void startServer() throws Exception {
        server = Server.launch(
                "seata.acceptedRisks: [at-mode, tcc-mode, saga-actions, xa-prepare-on-close, xa-running-rollbacks, state-machines, at-in-state-machines]")
                .awaitReady();
    }

    @ParameterizedTest
    @ValueSource(ints = {Received.COMMITTED, Received.ROLLBACKED, Received.FINISHED, Received.ROLLBACK_RETRYING})
    void calledServiceCannotEndTheMachineOfItsCaller(int status) throws Exception {
        String xid = beginMachine();
        payments.call(Requests.report(xid, status));

        assertThat(server.get("transactions/" + xid).path("stateText").asText()).contains("has not reported its end");
        assertThat(openIncidents(xid)).containsExactly("UNTRACKED_MACHINE");
    }

    @Test
    void engineThatSharesItsExpressionsNeedsARiskOfItsOwn() throws Exception {
        try (RawClient client = new RawClient(server).register(RawClient.REQUEST, "2.7.0", "concurrent")) {
            assertThat(client.call(Requests.beginStateMachine(300_000)).error()).contains("shared-expressions");
        }
    }

    @Test
    void eachFurtherNestedMachineIsAnIncident() throws Exception {
        String xid = orders.begin();
        orders.call(Requests.report(xid, Received.COMMITTED));
        payments.call(Requests.report(xid, Received.ROLLBACKED));
        try (RawClient shipping = RawClient.java(server, "shipping")) {
            shipping.call(Requests.report(xid, Received.COMMITTED));
        }

        assertThat(openIncidents(xid)).containsExactly("UNTRACKED_MACHINE", "UNTRACKED_MACHINE");
    }

    @ParameterizedTest
    @ValueSource(ints = {Received.COMMITTED, Received.ROLLBACKED})
    void secondEndIsAnIncident(int first) throws Exception {
        for (String xid : List.of(beginMachine(), orders.begin())) {
            orders.call(Requests.report(xid, first));
            assertThat(openIncidents(xid)).isEmpty();

            orders.call(Requests.report(xid, Received.ROLLBACKED));
            assertThat(openIncidents(xid)).hasSize(1);
        }
    }

    @Test
    void nestedMachineThatEndsAfterARollbackIsAnIncident() throws Exception {
        String xid = orders.begin();
        orders.call(Requests.rollback(xid));
        payments.call(Requests.report(xid, Received.ROLLBACKED));

        assertThat(openIncidents(xid)).containsExactly("LATE_STATE_MACHINE");
    }

    @Test
    void failureWithoutACompensationIsAnIncident() throws Exception {
        String xid = beginMachine();
        orders.call(Requests.report(xid, Received.FINISHED));

        assertThat(openIncidents(xid)).containsExactly("UNCOMPENSATED_FAILURE");
    }

    @ParameterizedTest
    @ValueSource(bytes = {Requests.TCC, Requests.XA})
    void refusedBranchIsAnIncident(byte type) throws Exception {
        String xid = beginMachine();

        assertThat(payments.call(Requests.branch(xid, type, "ledger", "")).isSuccess()).isFalse();
        assertThat(openIncidents(xid)).containsExactly("REFUSED_BRANCH");
    }

    @Test
    void successAfterAFailedAtBranchIsAnIncident() throws Exception {
        String xid = beginMachine();
        payments.call(Requests.branch(xid, Requests.AT, DATABASE, "account:1"));
        payments.call(
                Requests.branchFailure(xid, server.get("transactions/" + xid).at("/branches/0/branchId").asLong()));
        orders.call(Requests.report(xid, Received.COMMITTED));

        assertThat(openIncidents(xid)).containsExactly("FAILED_AT_BRANCH");
    }

    @Test
    void settledIncidentDoesNotHideTheNextOne() throws Exception {
        String xid = beginMachine();
        orders.call(Requests.report(xid, Received.COMMITTED));
        orders.call(Requests.report(xid, Received.ROLLBACK_RETRYING));
        String first = xid + ":late:-1";
        assertThat(server.post("transactions/" + first + "/operator/settle",
                Map.of("reason", "checked", "confirmGid", first))).isEqualTo(200);

        orders.call(Requests.report(xid, Received.ROLLBACK_RETRYING));
        orders.call(Requests.report(xid, Received.ROLLBACK_RETRYING));
        assertThat(openIncidents(xid)).containsExactly("LATE_STATE_MACHINE");
    }

    @Test
    void atBranchIsRefusedByDefault() throws Exception {
        try (Server strict = Server.launch("seata.acceptedRisks: [at-mode, tcc-mode, saga-actions, state-machines]")
                .awaitReady();
                RawClient client = RawClient.java(strict, "orders")) {
            String xid = client.call(Requests.beginStateMachine(300_000)).xid();

            assertThat(client.call(Requests.branch(xid, Requests.AT, DATABASE, "account:1")).isSuccess()).isFalse();
            assertThat(strict.get("transactions?parent=" + xid).toString()).contains("REFUSED_BRANCH");
        }
    }

    @Test
    void machineAfterAnXaBranchIsAnIncident() throws Exception {
        String xid = orders.begin(Requests.XA, DATABASE, "");
        payments.call(Requests.report(xid, Received.COMMITTED));

        assertThat(openIncidents(xid)).containsExactly("MACHINE_AFTER_XA");
    }

    @Test
    void endThatMayNotBeTheFirstIsAnIncident() throws Exception {
        String interrupted = beginMachine();
        server.killAndRestart();
        try (RawClient client = RawClient.java(server, "orders")) {
            for (String xid : List.of(interrupted, "127.0.0.1:8091:1")) {
                client.call(Requests.report(xid, Received.ROLLBACKED));

            }
            assertThat(openIncidents("127.0.0.1:8091:1")).containsExactly("UNREPORTED_RECOVERY");
            assertThat(openIncidents("usage-orders-orders-default_tx_group")).contains("INTERRUPTED_ENGINE");
            eventually(() -> assertThat(server.output()).contains(interrupted));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"debit", "credit"})
    void onlyARepeatedSagaActionIsAnIncident(String second) throws Exception {
        String xid = orders.begin(Requests.SAGA_ACTION, "debit", "");
        orders.call(Requests.branch(xid, Requests.SAGA_ACTION, second, ""));
        orders.call(Requests.commit(xid));

        assertThat(openIncidents(xid).contains("RETRIED_ACTION")).isEqualTo(second.equals("debit"));
    }

    @Test
    void onlyTheOwnerOfAMachineRegistersStates() throws Exception {
        byte[] state = Requests.branch(beginMachine(), Requests.STATE, "order#pay", "");

        assertThat(orders.call(state).isSuccess()).isTrue();
        assertThat(payments.call(state).isSuccess()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stateAfterTheEndOfItsMachineIsAnIncident(boolean isRegistration) throws Exception {
        String xid = beginMachine();
        orders.call(Requests.report(xid, Received.COMMITTED));
        orders.call(isRegistration
                ? Requests.branch(xid, Requests.STATE, "order#pay", "")
                : Requests.branchFailure(xid, 7));

        assertThat(openIncidents(xid)).containsExactly("RECOVERED_MACHINE");
    }

    @Test
    void guardsCoverTheIdThatASubMachineForwards() throws Exception {
        String id = "0123456789abcdef0123456789abcdef";
        payments.call(Requests.report(id, Received.COMMITTED));
        payments.call(Requests.branch(id, Requests.TCC, "ledger", ""));

        assertThat(openIncidents(id)).containsExactlyInAnyOrder("UNTRACKED_MACHINE", "REFUSED_BRANCH");
    }

    @Test
    void oversizedContextIsAnIncident() throws Exception {
        String xid = orders.begin(Requests.SAGA_ACTION, "reserve", "");
        long branchId = server.get("transactions/" + xid).at("/branches/0/branchId").asLong();

        assertThat(orders.call(Requests.context(xid, branchId, "x".repeat(2 << 20))).isSuccess()).isFalse();
        assertThat(openIncidents(xid)).containsExactly("LOST_REPORT");
    }

    @Test
    void actionThatReportsContextsHasOneIncident() throws Exception {
        for (int call = 0; call < 2; call++) {
            String xid = orders.begin(Requests.SAGA_ACTION, "hold", "");
            long branchId = server.get("transactions/" + xid).at("/branches/0/branchId").asLong();
            assertThat(orders.call(Requests.context(xid, branchId, "{}")).isSuccess()).isTrue();
        }

        assertThat(server.get("transactions?state=CANCELLING&limit=500").findValuesAsText("name"))
                .containsOnlyOnce("REPORTING_ACTION");
    }

    @Test
    void failedStateIsAnIncident() throws Exception {
        String xid = beginMachine();
        orders.call(Requests.branchFailure(xid, 7));

        assertThat(openIncidents(xid)).containsExactly("FAILED_STATE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.4.2", "1.5.0"})
    void clientThatLeavesItsThreadInSagaModeIsRefused(String version) throws Exception {
        try (RawClient client = new RawClient(server).register(RawClient.REQUEST, version, "legacy")) {
            assertThat(client.call(Requests.beginStateMachine(300_000)).isSuccess()).isEqualTo(version.equals("1.5.0"));
        }
    }

    private String beginMachine() throws Exception {
        return orders.call(Requests.beginStateMachine(300_000)).xid();
    }

    private static List<String> openIncidents(String xid) throws Exception {
        return server.get("transactions?state=CANCELLING&parent=" + xid).findValuesAsText("name");
    }

    @Test
    void compensationAfterTheCrashOfAnotherServiceIsAnIncident() throws Exception {
        try (RawClient engine = RawClient.java(server, "caller")) {
            // The server notices the close asynchronously.
            eventually(() -> {
                String xid = engine.call(Requests.beginStateMachine(300_000)).xid();
                RawClient.java(server, "callee").close();
                engine.call(Requests.report(xid, Received.ROLLBACKED));

                assertThat(
                        server.get("transactions?parent=usage-caller-caller-default_tx_group").findValuesAsText("name"))
                        .containsExactlyInAnyOrder("INTERRUPTED_STATE", "COMPENSATED_MACHINE");
            });
        }
    }

    @Test
    void loopStateRunsButIsAnIncident() throws Exception {
        try (RawClient engine = RawClient.java(server, "batch")) {
            String xid = engine.call(Requests.beginStateMachine(300_000)).xid();

            assertThat(engine.call(Requests.branch(xid, Requests.STATE, "order#Reserve-loop-0", "")).isSuccess())
                    .isTrue();

            eventually(() -> assertThat(
                    server.get("transactions?parent=usage-batch-batch-default_tx_group").findValuesAsText("name"))
                    .containsExactly("LOOP_STATE"));
        }
    }
}
