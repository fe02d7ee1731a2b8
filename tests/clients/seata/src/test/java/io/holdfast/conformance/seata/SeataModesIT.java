package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mode is refused until its risk is accepted. */
@Tag("nightly")
class SeataModesIT {

    private static final Map<String, Byte> TYPES = Map.of("at-mode", Requests.AT, "tcc-mode", Requests.TCC,
            "saga-actions", Requests.SAGA_ACTION);

    @ParameterizedTest
    @ValueSource(strings = {"at-mode", "tcc-mode", "tcc-mode, saga-actions"})
    void riskEnablesOnlyItsOwnMode(String risk) throws Exception {
        try (Server server = Server.launch("seata.acceptedRisks: [" + risk + "]").awaitReady();
                RawClient client = RawClient.java(server, "shop")) {
            for (var mode : TYPES.entrySet()) {
                boolean isAdmitted = client.call(Requests.branch(client.begin(), mode.getValue(), "stock", ""))
                        .isSuccess();

                assertThat(isAdmitted).isEqualTo(risk.contains(mode.getKey()));
                assertThat(server.output().contains("usage-shop-" + mode.getKey())).isEqualTo(!isAdmitted);
            }
        }
    }

    @Test
    void refusedWriteHasNoEffectAndPreventsTheCommit() throws Exception {
        Account account = Dialect.POSTGRESQL.database("orders").newAccount();
        try (Server server = Server.launch("seata.acceptedRisks: [tcc-mode]");
                Application shop = new Application(ClientVersion.SELECTED, "shop", Dialect.POSTGRESQL, List.of(server),
                        "driver.mode=at")) {
            String xid = shop.begin();

            assertThatThrownBy(() -> shop.join(xid, account.add(5))).hasMessageContaining("at-mode");
            assertThatThrownBy(() -> shop.lockedBalance(account)).hasMessageContaining("at-mode");
            assertThatThrownBy(() -> shop.commit(xid)).isInstanceOf(ClientException.class);
            assertThat(account.balance()).isEqualTo(100);
        }
    }

    @Test
    void atOnPostgresNeedsARecentClient() throws Exception {
        try (Server server = Server.launch("{}").awaitReady()) {
            for (String version : List.of("1.4.2", "1.6.1", "1.7.0")) {
                try (RawClient client = new RawClient(server).register(RawClient.REQUEST, version, "shop")) {
                    client.begin(Requests.AT, "jdbc:mysql://db.invalid/shop", "");

                    assertThat(client
                            .call(Requests.branch(client.begin(), Requests.AT, "jdbc:postgresql://db.invalid/shop", ""))
                            .isSuccess())
                            .isEqualTo(version.equals("1.7.0"));
                }
            }
        }
    }

    @Test
    void branchCompletesAfterItsModeIsDisabled() throws Exception {
        try (Server server = Server.launch("seata.acceptedRisks: [tcc-mode]").awaitReady()) {
            String xid;
            try (RawClient client = RawClient.java(server, "shop")) {
                xid = client.begin(Requests.TCC, "stock", "");
            }
            server.restartWith("seata.acceptedRisks: [at-mode]");
            try (RawClient client = RawClient.java(server, "shop").offer("stock")) {
                int commit = client.send(Requests.commit(xid));
                client.complete(client.nextCall());

                assertThat(client.response(commit).status()).isEqualTo(Received.COMMITTED);
            }
        }
    }

    @Test
    void sagaActionsAloneAdmitOnlyClientsWithTheAgent() throws Exception {
        try (Server server = Server.launch("seata.acceptedRisks: [saga-actions]").awaitReady();
                RawClient checked = RawClient.withAgent(server, "shop");
                RawClient unchecked = RawClient.java(server, "billing")) {
            String xid = checked.begin(Requests.SAGA_ACTION, "stock", "");
            assertThat(unchecked.call(Requests.begin()).isSuccess()).isFalse();
            assertThat(unchecked.call(Requests.branch(xid, Requests.SAGA_ACTION, "payment", "")).isSuccess()).isFalse();
        }
    }

    @Test
    void vetoSurvivesACrashAndItsRollbackWaitsForAnInstanceWithTheAgent() throws Exception {
        try (Server server = Server.launch("seata.acceptedRisks: []").awaitReady()) {
            String xid;
            try (RawClient client = RawClient.withAgent(server, "shop")) {
                xid = client.begin(Requests.TCC, "stock", "");
                client.call(Requests.branchFailure(xid, Long.MIN_VALUE));
            }
            server.killAndRestart();

            try (RawClient unchecked = RawClient.java(server, "shop").offer("stock")) {
                unchecked.send(Requests.commit(xid));
                eventually(() -> assertThat(server.get("transactions/" + xid).toString())
                        .contains("is connected for the application shop"));
                try (RawClient checked = RawClient.withAgent(server, "shop").offer("stock")) {
                    assertThat(checked.nextCall().isCommit()).isFalse();
                }
            }
        }
    }

    @Test
    void localXaRollbackWithTheAgentIsNoIncident() throws Exception {
        try (Server server = Server.launch("seata.acceptedRisks: []").awaitReady();
                RawClient client = RawClient.withAgent(server, "shop")) {
            String xid = client.begin(Requests.XA, "jdbc:postgresql://db.invalid/shop", "");
            long branch = Long.parseLong(server.get("transactions/" + xid).findValue("branchId").asText());
            assertThat(client.call(Requests.branchFailure(xid, branch)).isSuccess()).isTrue();
            assertThat(server.output()).doesNotContain(":late:");
        }
    }

    @Test
    void vetoFromACancelIsAnIncident() throws Exception {
        try (Server server = Server.launch("seata.acceptedRisks: []").awaitReady();
                RawClient client = RawClient.withAgent(server, "shop").offer("stock")) {
            String xid = client.begin(Requests.TCC, "stock", "");
            client.send(Requests.rollback(xid));
            assertThat(client.nextCall().isCommit()).isFalse();

            client.call(Requests.vetoInPhaseTwo(xid));
            eventually(() -> assertThat(server.output()).contains(xid + ":late:refused"));
        }
    }
}
