package io.holdfast.cli.tx;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.config.ConfigLoader;
import io.holdfast.node.config.Setting;
import io.holdfast.node.engine.Nodes;
import io.holdfast.node.engine.RunningEngine;
import io.holdfast.node.testing.TestServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Search, payloads, cancel and audit, against a real engine. */
@Tag("extended")
@Timeout(120)
class TxSearchTest {

    private RunningEngine engine;
    private TestServer server;
    private TxRun tx;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        engine = Nodes.start(ConfigLoader.load(null, Map.of(Setting.DATA, List.of(data.toString()))),
                (call, whenDone) -> {
                });
        server = TestServer.starting(null);
        server.server.serve(engine.coordinator(), registry -> {
        });
        tx = new TxRun("--server", server.server.url());
        begin("g1");
        begin("g2");
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
        engine.close();
    }

    @Test
    void queriesShowTheTransactions() {
        assertThat(output("list --newest --limit 1")).contains("g2", "only the newest").doesNotContain("g1");
        assertThat(output("list --text G1 --total").strip()).isEqualTo("1");
        assertThat(output("overview")).contains("Unfinished: 2").containsPattern("2 +0 +caller");
        assertThat(output("payload g1 01").strip()).isEqualTo("[7]");
        assertThat(tx.run("payload", "g1", "01", "--try-result")).isEqualTo(1);
        assertThat(tx.run("pause", "--gid", "g1", "--gid", "typo", "--yes")).isEqualTo(1);
        assertThat(output("pause --gid g2 --yes")).contains("for 1 of them");
        assertThat(output("list --paused")).contains("g2").doesNotContain("g1");
    }

    @Test
    void cancelAppliesOnlyToListedTransactionsThatAreStillUndecided() {
        assertThat(tx.run("cancel", "g1")).isEqualTo(2);
        assertThat(server.post("/api/v1/transactions/g1/operator/cancel", "{}").status()).isEqualTo(400);
        assertThat(server
                .post("/api/v1/operator/cancel", "{\"filter\":{\"mode\":\"tcc\"},\"dryRun\":false,\"reason\":\"r\"}")
                .message()).contains("confirmCount");
        tx.types("yes").meanwhile(() -> {
            begin("late");
            server.post("/api/v1/transactions/g2/decision", "{\"decision\":\"confirm\"}");
        });

        assertThat(tx.run("cancel", "--type", "tcc", "--reason", "fraud", "--actor", "ann")).isEqualTo(1);
        assertThat(tx.err()).contains("g2", "CONFIRMING");
        assertThat(tx.run("cancel", "g2", "--reason", "fraud")).isEqualTo(1);
        assertThat(server.get("/api/v1/transactions").json().findValuesAsText("state")).containsExactly("CANCELLING",
                "CONFIRMING", "TRYING");

        StringWriter audit = new StringWriter();
        new CommandLine(new AuditCommand()).setOut(new PrintWriter(audit)).execute("--server", server.server.url());
        assertThat(audit.toString()).containsPattern("ann +cancel +g1 +TRYING +CANCELLING +fraud").doesNotContain("g2");
    }

    private String output(String command) {
        assertThat(tx.run(command.split(" "))).as(tx.err()).isZero();
        return tx.out();
    }

    private void begin(String gid) {
        assertThat(server.post("/api/v1/transactions", """
                {"gid":"%s","deadlineMillis":3600000,"branches":[
                 {"branchId":"01","confirm":"%s/c","cancel":"%<s/x","payload":[7]}]}""".formatted(gid,
                server.server.url())).status()).isEqualTo(201);
    }
}
