package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A coordinator that has lost transactions, branches or decisions. */
@Tag("nightly")
class SeataRestoreIT {

    private static final String DATABASE = "jdbc:postgresql://db.invalid/bank";

    @Test
    void everyRestoreSuspendsRequestsAndCallsUntilItIsSettled() throws Exception {
        try (Server server = Server.launch().awaitReady()) {
            String undecided;
            String cancelled;
            try (RawClient client = RawClient.java(server, "bank")) {
                undecided = client.begin();
                cancelled = client.begin(Requests.AT, DATABASE, "account:1");
            }

            server.restartFromBackup();
            assertSuspended(server);
            server.killAndRestart();
            assertSuspended(server);
            assertThat(server.show(cancelled)).contains("is suspended after a restore", "tx list --incidents");

            try (RawClient client = RawClient.java(server, "bank").offer(DATABASE)) {
                client.call(Requests.commit(undecided));
                assertThat(stateOf(server, undecided)).isEqualTo("TRYING");
                assertThat(
                        server.post("transactions/" + cancelled + "/operator/cancel",
                                Map.of("reason", "test", "force", true)))
                        .isEqualTo(200);
                assertThat(server.get("transactions/" + cancelled).path("waitReason").asText()).isEqualTo("held");

                settle(server, "restore-1:late:1");
                eventually(() -> assertThat(begins(server)).isTrue());
                assertThat(server.get("transactions/" + cancelled).path("paused").asBoolean()).isTrue();
                assertThat(stateOf(server, undecided + ":late:restore")).isEqualTo("CANCELLING");
                assertThat(stateOf(server, cancelled + ":late:restore")).isEqualTo("CANCELLING");
                assertThat(server.show(cancelled)).contains("requires --force").doesNotContain("tx list --incidents");
                String resume = "transactions/" + cancelled + "/operator/resume";
                assertThat(server.post(resume, Map.of("reason", "unchecked"))).isEqualTo(409);
                server.post("operator/resume", Map.of("filter", Map.of("paused", true)));
                assertThat(server.get("transactions/" + cancelled).path("paused").asBoolean()).isTrue();
                assertThat(server.post(resume, Map.of("reason", "checked", "force", true))).isEqualTo(200);
                client.complete(client.nextCall());

                assertThat(stateOf(server, undecided)).isEqualTo("CANCELLED");
                eventually(() -> assertThat(stateOf(server, cancelled)).isEqualTo("CANCELLED"));
            }
            server.killAndRestart();
            assertThat(begins(server)).isTrue();

            server.restartFromBackup();
            assertSuspended(server);
            Map<String, ?> others = Map.of("filter", Map.of("states", List.of("CANCELLING")), "dryRun", false, "reason",
                    "routine",
                    "confirmCount", 2);
            assertThat(server.post("operator/settle", others)).isEqualTo(200);
            assertThat(stateOf(server, undecided + ":late:restore")).isEqualTo("SETTLED_BY_HAND");
            assertThat(stateOf(server, "restore-2:late:1")).isEqualTo("CANCELLING");
            assertSuspended(server);
            settle(server, "restore-2:late:1");
            eventually(() -> assertThat(begins(server)).isTrue());
            assertThat(server.get("seata").path("suspended").asText()).isEqualTo("false");
        }
    }

    @Test
    void transactionWithoutABranchIsAnIncident() throws Exception {
        try (Server server = Server.launch().awaitReady()) {
            String xid;
            try (RawClient client = RawClient.java(server, "bank")) {
                xid = client.call(Requests.begin()).xid();
            }
            server.restartFromBackup();
            assertThat(server.get("transactions/" + xid).path("heldAfterRestore").asBoolean()).isTrue();

            settle(server, "restore-1:late:1");

            eventually(() -> assertThat(stateOf(server, xid + ":late:restore")).isEqualTo("CANCELLING"));
            eventually(() -> assertThat(begins(server)).isTrue());
            assertThat(server.get("nodes").findValuesAsText("seata")).containsExactly("true");
        }
    }

    @Test
    void restoreSuspendsAlthoughItsLogIsReplaced() throws Exception {
        try (Server server = Server.launch().awaitReady()) {
            for (int restore = 1; restore <= 2; restore++) {
                server.restartFromBackupAndOldLog();
                assertSuspended(server);
                server.killAndRestart();
                assertSuspended(server);
                settle(server, "restore-" + restore + ":late:1");
                eventually(() -> assertThat(begins(server)).isTrue());
            }
            server.killAndRestart();
            assertThat(begins(server)).isTrue();

            server.restartFromBackup();
            assertSuspended(server);
            settle(server, "restore-3:late:1");
            eventually(() -> assertThat(begins(server)).isTrue());
        }
    }

    @Test
    void copiedDataDirectoryIsRefused() throws Exception {
        try (Server server = Server.launch().awaitReady()) {
            assertThat(server.restartFromCopy()).isOne();
            assertThat(server.output()).contains("is a copy");
        }
    }

    @Test
    void commitOfALostTransactionIsNotAcknowledged() throws Exception {
        try (Server server = Server.launch().awaitReady(); RawClient client = RawClient.java(server, "bank")) {
            assertThat(client.call(Requests.rollback("127.0.0.1:8091:1")).status()).isEqualTo(Received.FINISHED);
            assertThat(client.call(Requests.commit("127.0.0.1:8091:2")).type()).as("the type of the response")
                    .isNotEqualTo(8);

            assertThat(server.unfinished()).isZero();
        }
    }

    private static void assertSuspended(Server server) throws Exception {
        assertThat(begins(server)).isFalse();
        assertThat(server.get("seata").path("suspended").asText()).isEqualTo("true");
    }

    private static boolean begins(Server server) throws Exception {
        try (RawClient client = RawClient.java(server, "bank")) {
            return client.call(Requests.begin()).isSuccess();
        }
    }

    private static String stateOf(Server server, String gid) throws Exception {
        return server.get("transactions/" + gid).path("state").asText();
    }

    private static void settle(Server server, String incident) throws Exception {
        eventually(
                () -> assertThat(server.get("transactions/" + incident).toString()).contains("restored from a backup"));
        assertThat(server.post("transactions/" + incident + "/operator/settle",
                Map.of("reason", "reconciled", "confirmGid", incident))).isEqualTo(200);
    }
}
