package io.holdfast.tests.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.migration.dtm.DtmOutcome;
import io.holdfast.migration.dtm.GidExpiry;
import io.holdfast.migration.dtm.MigrationApi;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
@SuppressWarnings("deprecation") // uses the router's implementation types
class DtmGidExpiryIT {

    private static Http.Answer run(Http server, String gid) throws Exception {
        return server.post("/api/dtmsvr/prepareWorkflow",
                Map.of("gid", gid, "trans_type", "workflow", "protocol", "http",
                        "query_prepared", "http://127.0.0.1:1/resume", "custom_data", "{\"name\":\"weekly\"}"));
    }

    @Test
    void gidThatDtmMayHaveForgottenGetsNoEarlierResult(@TempDir Path directory) throws Exception {
        try (ServerProcess server = ServerProcess.start(directory.resolve("data"), FreePort.choose())) {
            server.awaitListening();
            Http http = new Http(server.url(), "");
            DtmClient client = new DtmClient(http);
            new MigrationApi(client)
                    .recordOutcomes(List.of(new DtmOutcome("copied", "workflow", "succeed", "", "b2s=", "",
                            Instant.now().minusSeconds(7_200).toString(), 7_200)), false);
            run(http, "open");
            run(http, "recent");
            http.post("/api/dtmsvr/submit", Map.of("gid", "recent", "trans_type", "workflow", "req_extra",
                    Map.of("status", "succeed", "result", "b2s=")));
            assertThat(run(http, "copied").text()).contains("b2s=");

            new MigrationApi(client).storeGidExpiry("shop/dtm", new GidExpiry(3_600, true));
            server.sigkill();
            server.startAgain();
            server.awaitListening();
            assertThat(new MigrationApi(client).storeGidExpiry("shop/dtm", new GidExpiry(1, true)).seconds())
                    .isEqualTo(3_600);
            new MigrationApi(client).storeGidExpiry("bank/dtm", GidExpiry.NEVER);
            assertThat(run(http, "copied").text()).contains("gid expiry of shop/dtm").doesNotContain("FAILURE", "b2s=");
            assertThat(run(http, "recent").text()).contains("b2s=");

            new MigrationApi(client).storeGidExpiry("shop/dtm", new GidExpiry(1, false));
            assertThat(new MigrationApi(client).storeGidExpiry("shop/dtm", new GidExpiry(9_000, true)).seconds())
                    .isEqualTo(1);
            Eventually.holds("the gid has expired", Duration.ofMinutes(1), () -> run(http, "recent").status() == 400);
            assertThat(run(http, "open").status()).isEqualTo(200);

            for (String type : List.of("saga", "msg")) {
                Map<String, Object> job = Map.of("gid", type, "trans_type", type, "steps",
                        List.of(Map.of("action", "")), "payloads", List.of(""));
                assertThat(http.post("/api/dtmsvr/submit", job).text()).contains("SUCCESS");
                Eventually.holds(type + " is rejected", Duration.ofMinutes(1),
                        () -> http.post("/api/dtmsvr/submit", job).text().contains("gid expiry"));
            }
        }
    }
}
