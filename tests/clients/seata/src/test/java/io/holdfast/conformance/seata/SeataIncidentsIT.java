package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The capacity for incidents, and those that concern an application instead of one transaction. */
@Tag("nightly")
class SeataIncidentsIT {

    @AutoClose
    private static Server server;

    @BeforeAll
    static void startServer() throws Exception {
        server = Server.launch("{}").awaitReady();
    }

    @Test
    void rollbackThatNeedsAnIncidentFinishesAtTheLimit() throws Exception {
        try (Server full = Server.launch("limits.maxUnfinished: 1").awaitReady();
                RawClient client = RawClient.java(full, "shop")) {
            String xid = client.begin(Requests.TCC, "stock", "");
            client.call(Requests.branch(xid, Requests.AT, "jdbc:postgresql://db.invalid/shop", "stock:1"));
            assertThat(client.call(Requests.begin()).isSuccess()).isFalse();
            assertThat(full.get("transactions").findPath("resourceTypes")).hasToString("[\"tcc\",\"at\"]");

            client.send(Requests.rollback(xid));
            client.complete(client.nextCall());
            client.complete(client.nextCall());

            eventually(() -> assertThat(client.call(Requests.status(xid)).status()).isEqualTo(Received.ROLLBACKED));
            assertThat(full.get("transactions?incident=true").findValuesAsText("name")).containsExactly("AT_IN_ACTION");
            assertThat(full.output()).contains("a standing incident affects a Seata transaction", xid);
        }
    }

    @Test
    void onlyIncidentsOfAcceptedWorkUseTheDiskReserve() throws Exception {
        try (Server full = Server.launch("{}").awaitReady()) {
            String xid;
            try (RawClient client = RawClient.java(full, "shop")) {
                xid = client.begin(Requests.TCC, "stock", "");
                client.call(Requests.branch(xid, Requests.TCC, "stock", ""));
            }
            full.restartWith("store.minFreeBytes: 900 TB");
            try (RawClient client = RawClient.java(full, "shop").offer("stock")) {
                eventually(() -> assertThat(client.call(Requests.begin()).isSuccess()).isFalse());

                client.send(Requests.commit(xid));
                client.complete(client.nextCall());
                client.complete(client.nextCall());
                client.call(Requests.rollback("127.0.0.1:8091:1"));

                eventually(() -> assertThat(full.get("transactions/" + xid).path("state").asText())
                        .isEqualTo("CONFIRMED"));
                assertThat(full.get("transactions").findValuesAsText("name")).contains("CONFIRM_WITHOUT_TRY")
                        .doesNotContain("UNKNOWN_TRANSACTION");
                assertThat(full.output()).contains("127.0.0.1:8091:1:late:unknown");
            }
        }
    }

    @Test
    void compensationAndADisconnectAfterItAreIncidents() throws Exception {
        try (RawClient client = RawClient.java(server, "trip")) {
            rollBack(client, client.begin(Requests.SAGA_ACTION, "book", ""));
            awaitIncidents("usage-trip-book", "COMPENSATED_ACTION");
        }
        awaitIncidents("usage-trip-book", "COMPENSATED_ACTION", "CLOSED_AFTER_CANCEL");
    }

    @Test
    void lockingReadsAreIncidentsFromTheirFirstUse() throws Exception {
        try (RawClient client = RawClient.java(server, "unreviewed")) {
            client.call(Requests.lockQuery(client.begin(), "jdbc:mysql://db.invalid/bank", "first:2"));

            awaitIncidents("usage-unreviewed-at", "LOCKING_READ");
        }
    }

    @Test
    void lossyContextIsAnIncidentWhetherRegisteredOrReported() throws Exception {
        String context = "{\"actionContext\":{\"id\":1447888055128473633}}";
        try (RawClient client = RawClient.java(server, "json")) {
            String xid = client.begin(Requests.TCC, "late", "");
            client.call(Requests.actionWithContext(xid, "early", context));
            client.call(Requests.context(xid, server.get("transactions/" + xid).at("/branches/0/branchId").asLong(),
                    context));

            awaitIncidents("usage-json-early", "LOSSY_CONTEXT");
            assertThat(server.get("transactions?parent=usage-json-late").findValuesAsText("name"))
                    .contains("LOSSY_CONTEXT");
        }
    }

    @Test
    void stateMachineIsRefusedAndItsEngineIsAnIncident() throws Exception {
        try (RawClient client = RawClient.java(server, "saga").offer("saga#default_tx_group")) {
            assertThat(client.call(Requests.beginStateMachine(300_000)).isSuccess()).isFalse();
            awaitIncidents("usage-saga-saga-default_tx_group", "STATE_MACHINE_ENGINE");
        }
    }

    @Test
    void duplicateDataSourceOutlastsItsConnection() throws Exception {
        String url = "jdbc:mysql://db.invalid/bank";
        RawClient.java(server, "pools").offer(url).offer(url).close();
        awaitIncidents("usage-pools-jdbc-mysql-db-invalid-bank", "DUPLICATE_DATA_SOURCE");
        eventually(() -> assertThat(server.get("health-report").toString())
                .contains("Cause: a process has two data sources"));
    }

    @Test
    void actionNameWithTwoRollbackMethodsIsAnIncident() throws Exception {
        try (RawClient client = RawClient.java(server, "names")) {
            for (String method : List.of("refund", "release")) {
                client.call(Requests.action(client.begin(), "unique", "refund"));
                try (RawClient instance = RawClient.java(server, "names")) {
                    instance.call(Requests.action(instance.begin(), "shared", method));
                }
            }
            awaitIncidents("usage-names-shared", "SHARED_ACTION_NAME");
            awaitIncidents("usage-names-unique");
        }
    }

    @Test
    void actionNameThatIsRegisteredTwiceIsAnIncident() throws Exception {
        RawClient.java(server, "beans").offer("account").offer("account").close();
        awaitIncidents("usage-beans-account", "SHARED_ACTION_NAME");
    }

    @Test
    void primaryKeyThatGainsAColumnIsAnIncident() throws Exception {
        String url = "jdbc:mysql://db.invalid/bank";
        String subject = "usage-keys-ledger-db-invalid-3306-bank";
        try (RawClient client = RawClient.java(server, "keys")) {
            client.begin(Requests.AT, url, "ledger:901;item:1_1,1_2");
            client.begin(Requests.AT, url, "ledger:902");
            awaitIncidents(subject);

            client.begin(Requests.AT, url, "ledger_2027:2027_902;item:3");
            awaitIncidents(subject, "CHANGED_KEY");
            awaitIncidents(subject.replace("ledger", "item"), "CHANGED_KEY");
        }
    }

    @Test
    void repeatedOrLateWriteOfACalledServiceIsAnIncident() throws Exception {
        String url = "jdbc:mysql://db.invalid/bank";
        String subject = "usage-callee-jdbc-mysql-db-invalid-bank";
        try (RawClient caller = RawClient.java(server, "caller"); RawClient callee = RawClient.java(server, "callee")) {
            String xid = caller.begin(Requests.AT, url, "debit:1");
            caller.call(Requests.branch(xid, Requests.AT, "jdbc:mysql://db.invalid/shop", "credit:9"));
            callee.call(Requests.branch(xid, Requests.AT, url, "credit:1"));
            callee.call(Requests.branch(xid, Requests.AT, url, "audit:1"));
            awaitIncidents(subject);
            awaitIncidents(subject.replace("callee", "caller"));

            callee.call(Requests.branch(xid, Requests.AT, url, "daily:1;credit_1:2"));
            awaitIncidents(subject, "RETRIED_WRITE");
            caller.call(Requests.branch(xid, Requests.AT, url, "audit:1"));
            awaitIncidents(subject.replace("callee", "caller"), "RETRIED_WRITE");

            caller.call(Requests.commit(xid));
            assertThat(callee.call(Requests.branch(xid, Requests.AT, url, "credit:3")).isSuccess()).isFalse();
            awaitIncidents(subject, "RETRIED_WRITE", "LEAKED_XID");
        }
    }

    @Test
    void secondWriteOfATransactionThatCannotCommitIsNoIncident() throws Exception {
        String url = "jdbc:mysql://db.invalid/vetoed";
        try (RawClient client = RawClient.java(server, "vetoed")) {
            String xid = client.begin(Requests.AT, url, "seat:1");
            client.call(Requests.branchFailure(xid, Long.MIN_VALUE));
            client.call(Requests.branch(xid, Requests.AT, url, "seat:2"));

            assertThat(server.output()).contains(xid).doesNotContain("usage-vetoed");
        }
    }

    @Test
    void retryThatOvertakesAWaitingWriteIsAnIncident() throws Exception {
        String url = "jdbc:mysql://db.invalid/bank";
        try (RawClient client = RawClient.java(server, "queue")) {
            client.begin(Requests.AT, url, "slot:1");
            String xid = client.begin();
            client.send(Requests.branch(xid, Requests.AT, url, "slot:1"));
            client.call(Requests.branch(xid, Requests.AT, url, "slot:2"));
            awaitIncidents("usage-queue-jdbc-mysql-db-invalid-bank", "RETRIED_WRITE");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @SuppressWarnings("try")
    void rollbackAfterTheSettlementIsAnIncident(boolean isAwaited) throws Exception {
        String url = "jdbc:mysql://db.invalid/settled";
        try (RawClient client = RawClient.java(server, "slow");
                RawClient reconnected = RawClient.java(server, "other")) {
            String xid = client.begin(Requests.AT, url, "slot:" + Database.newId());
            client.send(Requests.rollback(xid));
            Received.Call rollback = client.nextCall();
            if (!isAwaited) {
                client.close();
                eventually(() -> assertThat(server.get("transactions/" + xid).toString())
                        .containsPattern("has disconnected|no Seata client"));
            }
            assertThat(server.post("transactions/" + xid + "/operator/settle",
                    Map.of("reason", "repaired", "confirmGid", xid))).isEqualTo(200);

            (isAwaited ? client : reconnected).complete(rollback);

            awaitIncidents(xid, "SETTLED_ROLLBACK");
        }
    }

    @Test
    void settledHazardReturnsWhileItsConnectionLasts() throws Exception {
        String open = "transactions?state=CANCELLING&parent=usage-again-account";
        try (RawClient client = RawClient.java(server, "again").offer("account").offer("account")) {
            awaitIncidents("usage-again-account", "SHARED_ACTION_NAME");
            String gid = server.get(open).findPath("gid").asText();
            assertThat(server.post("transactions/" + gid + "/operator/settle",
                    Map.of("reason", "seen", "confirmGid", gid))).isEqualTo(200);

            eventually(() -> {
                client.call(Requests.status(gid));
                assertThat(server.get(open).findValuesAsText("gid")).containsExactly(gid + ".2");
            });
        }
    }

    @Test
    void crashDuringCommitsLosesNoIncident() throws Exception {
        List<String> xids = new ArrayList<>();
        try (RawClient client = RawClient.java(server, "doubled")) {
            for (int i = 0; i < 200; i++) {
                xids.add(client.begin(Requests.SAGA_ACTION, "debit", ""));
                client.call(Requests.branch(xids.getLast(), Requests.SAGA_ACTION, "debit", ""));
            }
            int first = client.send(Requests.commit(xids.getFirst()));
            for (String xid : xids) {
                client.send(Requests.commit(xid));
            }
            assertThat(client.response(first).status()).isEqualTo(Received.COMMITTED);
            server.killAndRestart();
        }
        for (String xid : xids) {
            if (server.get("transactions/" + xid).path("state").asText().equals("CONFIRMED")) {
                awaitIncidents(xid, "RETRIED_ACTION");
            }
        }
    }

    @Test
    void onlyACommitThatSpansAnOutageIsAnIncident() throws Exception {
        String interrupted;
        try (RawClient client = RawClient.java(server, "outage")) {
            interrupted = client.begin();
            server.killAndRestart();
        }
        try (RawClient client = RawClient.java(server, "outage")) {
            client.call(Requests.commit(client.begin()));
            awaitIncidents("usage-outage-commits");

            assertThat(client.call(Requests.commit(interrupted)).status()).isEqualTo(Received.COMMITTED);
            awaitIncidents("usage-outage-commits", "INTERRUPTED_COMMIT");
        }
    }

    @Test
    void actionThatCallerAndProviderBothRegisterIsAnIncident() throws Exception {
        try (RawClient caller = RawClient.java(server, "order");
                RawClient provider = RawClient.java(server, "wallet")) {
            String xid = caller.begin(Requests.TCC, "pay", "");
            provider.call(Requests.branch(xid, Requests.TCC, "fee", ""));
            provider.call(Requests.branch(xid, Requests.TCC, "pay", ""));

            awaitIncidents("usage-wallet-pay", "FORWARDED_ACTION");
            awaitIncidents("usage-wallet-fee");
        }
    }

    @Test
    void commitOfARetriedFencedTryIsOneIncident() throws Exception {
        try (RawClient client = RawClient.java(server, "retries")) {
            String xid = client.begin();
            client.call(Requests.action(xid, "pay", "refund"));
            client.call(Requests.action(xid, "pay", "refund"));
            int commit = client.send(Requests.commit(xid));
            client.complete(client.nextCall());
            client.complete(client.nextCall());
            client.response(commit);
            awaitIncidents(xid, "RETRIED_ACTION");
        }
    }

    @Test
    void interruptedRollbacksShareAnIncidentUntilTheActionReportsAContext() throws Exception {
        List<String> xids = new ArrayList<>();
        try (RawClient crashed = RawClient.java(server, "crash")) {
            for (int i = 0; i < 3; i++) {
                xids.add(crashed.begin(Requests.TCC, "hold", ""));
            }
        }
        try (RawClient client = RawClient.java(server, "crash").offer("hold")) {
            for (String xid : xids.subList(0, 2)) {
                rollBack(client, xid);
                awaitIncidents(xid);
                eventually(() -> assertThat(server.output()).contains(xid));
            }
            awaitIncidents("usage-crash-hold", "INTERRUPTED_ACTION");

            String last = xids.getLast();
            client.call(Requests.context(last, server.get("transactions/" + last).at("/branches/0/branchId").asLong(),
                    "{}"));
            rollBack(client, last);
            awaitIncidents(last, "LOST_CONTEXT");
        }
    }

    private static void rollBack(RawClient client, String xid) throws Exception {
        int request = client.send(Requests.rollback(xid));
        client.complete(client.nextCall());
        client.response(request);
    }

    private static void awaitIncidents(String subject, String... expected) {
        eventually(
                () -> assertThat(server.get("transactions?state=CANCELLING&parent=" + subject).findValuesAsText("name"))
                        .containsExactlyInAnyOrder(expected));
    }
}
