package io.holdfast.tests.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.migration.dtm.DtmOutcome;
import io.holdfast.migration.dtm.MigrationApi;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmSubscriber;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
@SuppressWarnings("deprecation") // uses the router's implementation types
class DtmGidCaseIT {

    private static Http.Answer prepare(Http server, String gid) throws Exception {
        return server.post("/api/dtmsvr/prepare", Map.of("gid", gid, "trans_type", "tcc", "timeout_to_fail", 600));
    }

    @Test
    void onlyOneSpellingRunsAfterAMigration(@TempDir Path directory) throws Exception {
        try (ServerProcess server = ServerProcess.start(directory.resolve("data"), FreePort.choose())) {
            server.awaitListening();
            Http http = new Http(server.url(), "");
            DtmClient client = new DtmClient(http);
            prepare(http, "before");
            assertThat(client.ignoresGidCase()).isFalse();
            new MigrationApi(client).ignoreGidCase();
            String copied = "Copied".repeat(21);
            new MigrationApi(client).recordOutcomes(List.of(new DtmOutcome(copied, "tcc", "failed", "", "", "", "", 0)),
                    false);
            prepare(http, "Order-1");
            server.sigkill();
            server.startAgain();
            server.awaitListening();

            assertThat(prepare(http, "before").status()).isEqualTo(200);
            assertThat(prepare(http, "Order-1").status()).isEqualTo(200);
            assertThat(prepare(http, "ORDER-1").text()).contains("differs only in case").doesNotContain("FAILURE");
            assertThat(prepare(http, "copied".repeat(21)).text()).contains("differs only in case", "'failed'");
            assertThat(client.query("order-1").transaction().gid()).isEqualTo("Order-1");

            client.subscribe("paid", new DtmSubscriber("http://127.0.0.1:1/a", ""));
            client.subscribe("Paid", new DtmSubscriber("http://127.0.0.1:1/b", ""));
            assertThat(client.topics()).containsOnlyKeys("paid");
            assertThat(client.subscribers("paid").orElseThrow()).hasSize(2);
        }
    }
}
