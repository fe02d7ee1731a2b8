package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static io.holdfast.conformance.seata.Requests.AT;
import static io.holdfast.conformance.seata.Requests.TCC;
import static io.holdfast.conformance.seata.Requests.XA;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The guards that remain once XA is enabled. */
@Tag("nightly")
class SeataXaGuardsIT {

    private static final String BANK = "jdbc:postgresql://db.invalid/bank";
    private static final String SHOP = "jdbc:postgresql://db.invalid/shop";
    private static final String OTHER_HOST = "jdbc:postgresql://other.invalid/bank";
    private static final String ALIAS = "jdbc:postgresql://proxy.invalid/pool";

    private static Server server;

    @BeforeAll
    static void start() throws Exception {
        server = Server.launch(
                "seata.acceptedRisks: [at-mode, tcc-mode, saga-actions, xa-prepare-on-close, xa-running-rollbacks]")
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static boolean admits(Server target, byte firstType, String first, byte type, String resource)
            throws Exception {
        try (RawClient client = RawClient.java(target, "bank")) {
            return client.call(Requests.branch(client.begin(firstType, first, ""), type, resource, "")).isSuccess();
        }
    }

    @Test
    void databaseHasOneBranchUnderAnyOfItsNames() throws Exception {
        for (String name : List.of(BANK, OTHER_HOST, SHOP, BANK + "?currentSchema=loans")) {
            assertThat(admits(server, XA, BANK, XA, name)).as(name).isFalse();
        }
        assertThat(admits(server, XA, BANK, AT, BANK)).isFalse();
        assertThat(admits(server, XA, BANK, XA, "jdbc:mariadb://db.invalid/bank")).isTrue();
    }

    @Test
    void actionIsRefusedInEitherOrder() throws Exception {
        assertThat(admits(server, XA, BANK, TCC, "pay")).isFalse();
        assertThat(admits(server, TCC, "pay", XA, BANK)).isFalse();
        assertThat(admits(server, TCC, "pay", AT, BANK)).isTrue();
    }

    @Test
    void oneOfTwoConcurrentBranchesIsAdmittedAndCalled() throws Exception {
        try (RawClient client = RawClient.java(server, "concurrent").offer(BANK)) {
            String xid = client.begin();
            int first = client.send(Requests.branch(xid, XA, BANK, ""));
            int second = client.send(Requests.branch(xid, XA, BANK, ""));
            assertThat(client.response(first).isSuccess()).isNotEqualTo(client.response(second).isSuccess());

            int rollback = client.send(Requests.rollback(xid));
            client.complete(client.nextCall());

            assertThat(client.response(rollback).status()).isEqualTo(Received.ROLLBACKED);
        }
    }

    @Test
    void commitAfterAnIgnoredRefusalRollsBack() throws Exception {
        try (RawClient client = RawClient.java(server, "careless").offer(BANK)) {
            for (byte type : List.of(XA, AT, TCC)) {
                String xid = client.begin(XA, BANK, "");
                assertThat(client.call(Requests.branch(xid, type, BANK, "")).isSuccess()).isFalse();

                client.send(Requests.commit(xid));
                Received.Call call = client.nextCall();
                client.complete(call);

                assertThat(call.isCommit()).isFalse();
                assertThat(client.call(Requests.rollback(xid)).status()).isEqualTo(Received.ROLLBACKED);
                assertThat(server.get("transactions/" + xid).path("reason").asText()).contains("was refused");
                assertThat(server.output()).doesNotContain(xid + ":late:");
            }
        }
    }

    @Test
    void commitThatReturnsBeforeItsWritesAreVisibleIsAnIncident() throws Exception {
        try (RawClient client = RawClient.java(server, "slow")) {
            String xid = client.begin(XA, BANK, "");

            assertThat(client.call(Requests.commit(xid)).status()).isEqualTo(Received.COMMIT_RETRYING);

            assertThat(server.get("transactions/" + xid + ":late:commit").toString()).contains("SLOW_XA_COMMIT");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rollbackThatMariaDbCannotConfirmIsAnIncident(boolean isPreparedAgain) throws Exception {
        String database = "jdbc:mariadb://db.invalid/bank";
        try (RawClient client = RawClient.java(server, "crashing").offer(database)) {
            String xid = client.begin(XA, database, "");
            client.send(Requests.rollback(xid));
            client.complete(client.nextCall());

            Received.Call repeated = client.nextCall();
            client.write(RawClient.frame(RawClient.RESPONSE, repeated.frameId(),
                    isPreparedAgain ? Requests.completed(repeated) : Requests.failed(repeated)));

            eventually(() -> assertThat(server.get("transactions/" + xid + ":late:" + repeated.branchId()).toString())
                    .contains("UNSYNCED_XA_ROLLBACK"));
        }
    }

    @Test
    void acceptedRisksRelaxTheGuard() throws Exception {
        try (Server sharded = Server
                .launch("seata.acceptedRisks: [at-mode, tcc-mode, saga-actions, xa-prepare-on-close, xa-running-rollbacks, unlisted-aliases]\nseata.resourceAliases: ['"
                        + BANK
                        + " " + ALIAS + "']")
                .awaitReady();
                Server unguarded = Server
                        .launch("seata.acceptedRisks: [at-mode, tcc-mode, saga-actions, xa-prepare-on-close, xa-running-rollbacks, xa-visibility]")
                        .awaitReady()) {
            assertThat(admits(sharded, XA, BANK, XA, OTHER_HOST)).isTrue();
            assertThat(admits(sharded, XA, BANK, AT, SHOP)).isTrue();
            assertThat(admits(sharded, XA, BANK, XA, ALIAS)).isFalse();
            assertThat(admits(sharded, XA, BANK, XA, BANK)).isFalse();
            assertThat(admits(unguarded, XA, BANK, XA, BANK)).isTrue();
            assertThat(admits(unguarded, TCC, "pay", XA, BANK)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void branchThatVotesReadOnlyIsCommittedIfItIsPrepared(boolean isPrepared) throws Exception {
        try (RawClient reader = RawClient.java(server, "reader")) {
            String xid = reader.begin(Requests.XA, "jdbc:postgresql://db.invalid/reports", "");
            reader.call(Requests.readOnly(xid, server.get("transactions/" + xid).at("/branches/0/branchId").asLong()));
            int commit = reader.send(Requests.commit(xid));
            Received.Call call = reader.nextCall();
            reader.write(RawClient.frame(RawClient.RESPONSE, call.frameId(),
                    isPrepared ? Requests.completed(call) : Requests.missing(call)));

            assertThat(call.isCommit()).isTrue();
            assertThat(reader.response(commit).status()).isEqualTo(Received.COMMITTED);
        }
    }

    @Test
    void repeatedAndFailedBranchesAreIncidents() throws Exception {
        String url = "jdbc:postgresql://db.invalid/bank";
        try (Server lenient = Server
                .launch("seata.acceptedRisks: [at-mode, tcc-mode, saga-actions, xa-prepare-on-close, xa-running-rollbacks, xa-visibility]")
                .awaitReady();
                RawClient bank = RawClient.java(lenient, "bank")) {
            // Only a failure within a second of the registration looks like a local rollback.
            eventually(() -> {
                String xid = bank.begin(Requests.XA, url, "");
                bank.call(Requests.branch(xid, Requests.XA, url, ""));
                bank.call(Requests.branchFailure(xid,
                        lenient.get("transactions/" + xid).at("/branches/1/branchId").asLong()));
                assertThat(lenient.get("transactions?state=CANCELLING").findValuesAsText("name"))
                        .contains("RETRIED_WRITE", "FAILED_XA_BRANCHES");
            });
        }
    }

    @ParameterizedTest
    @ValueSource(bytes = {Requests.SAGA_ACTION, TCC, AT})
    void branchThatRacesWithAnXaBranchFailsTheCommit(byte type) throws Exception {
        try (RawClient racer = RawClient.java(server, "racer")) {
            for (int round = 0; round < 30; round++) {
                String xid = racer.begin();
                int xa = racer.send(Requests.branch(xid, XA, BANK, ""));
                int other = racer.send(Requests.branch(xid, type, type == AT ? BANK : "charge", ""));
                assertThat(racer.response(xa).isSuccess()).isNotEqualTo(racer.response(other).isSuccess());

                racer.call(Requests.commit(xid));

                assertThat(server.get("transactions/" + xid).path("decision").asText()).isEqualTo("cancel");
            }
        }
    }
}
