package io.holdfast.admission.access;

import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admission.audit.AuditStore;
import io.holdfast.core.Command;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestServer.Answer;
import io.holdfast.runtime.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server without settings. */
class DurableAuditTest {

    private static final String[] ROOT = {"authorization", "Bearer " + TestServer.TOKEN};
    private static final String IMPORT = """
            {"source_time":"2026-01-01T00:00:00Z","branches":[],"transaction":{"gid":"old","trans_type":"tcc",
            "status":"aborting","protocol":"http","create_time":"2026-01-01T00:00:00Z"}}""";

    @TempDir
    private Path data;
    @AutoClose
    private final TestServer server = TestServer.trusting("127.0.0.9", Map.of());

    @Test
    void commandsAreStoredBeforeTheirResponseAndThenLogged() throws IOException {
        begin("g", "ofService");
        try (AuditCapture log = new AuditCapture(); AuditStore _ = server.audit.keepIn(data)) {
            server.post("/api/v1/transactions/ofService/decision", "{\"decision\":\"confirm\"}", ROOT);
            commands();

            assertThat(Files.readString(data.resolve(DataDirectory.AUDIT).resolve("0".repeat(19) + ".jsonl")))
                    .contains("\"pause\"", "\"retry\"", "\"cancel\"", "topic paid", "migration/gid-case")
                    .doesNotContain("ofService");
            eventually(() -> log.lines.size() == 10);
        }
    }

    @Test
    void commandWhoseRecordCannotBeStoredHasNoEffect() throws IOException {
        begin("g");
        int before = server.coordinator.commands().size();
        try (AuditStore _ = server.audit.keepIn(data)) {
            Files.createFile(data.resolve(DataDirectory.AUDIT));

            assertThat(commands()).allSatisfy(answer -> {
                assertThat(answer.status()).isEqualTo(429);
                assertThat(answer.text()).contains("audit record cannot be stored");
            });
        }
        assertThat(server.coordinator.commands()).hasSize(before);
    }

    @Test
    void confirmOfAHeldTransactionIsAnOperatorsDecision() {
        begin("g");
        server.coordinator.submit(new Command.HoldUnfinished()).join();
        try (AuditCapture log = new AuditCapture()) {
            assertThat(server.post("/api/v1/transactions/g/decision", "{\"decision\":\"confirm\"}", ROOT).status())
                    .isBetween(200, 202);

            assertThat(log.lines).map(line -> line.get("command") + " " + line.get("result"))
                    .containsExactly("confirm started", "confirm ok");
        }
    }

    @Test
    void resultOfAnImportNamesItsTransaction() {
        try (AuditCapture log = new AuditCapture()) {
            Answer imported = server.post("/api/v1/migration/import", IMPORT, ROOT);

            eventually(() -> log.lines.size() == 2);
            assertThat(log.lines.getLast()).as(imported.text()).containsEntry("reason", "transaction old");
        }
    }

    private void begin(String... gids) {
        for (String gid : gids) {
            server.post("/api/v1/transactions", "{\"gid\":\"" + gid + "\"}", ROOT);
        }
    }

    private List<Answer> commands() {
        return List.of(server.post("/api/v1/transactions/g/operator/pause", "{\"reason\":\"r\"}", ROOT),
                server.post("/api/v1/operator/retry", "{\"gids\":[\"g\"],\"dryRun\":false,\"reason\":\"r\"}", ROOT),
                server.post("/api/v1/transactions/g/decision", "{\"decision\":\"cancel\"}", ROOT),
                server.send(server.request("/api/dtmsvr/topic/paid", ROOT).DELETE()),
                server.post("/api/v1/migration/gid-case", "{\"ignored\":true}", ROOT));
    }
}
