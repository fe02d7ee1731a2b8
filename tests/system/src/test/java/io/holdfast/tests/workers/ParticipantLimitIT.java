package io.holdfast.tests.workers;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.tests.process.ApiWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.ServerProcess;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server process follows the concurrency limits in its settings file, and publishes the backlog of a branch. */
@Tag("nightly")
class ParticipantLimitIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int ORDERS = 30;

    @Test
    void limitChangesWithoutARestart(@TempDir Path place) throws Exception {
        Path settings = place.resolve("settings.yaml");
        Semaphore responses = new Semaphore(0);
        AtomicInteger calls = new AtomicInteger();
        try (Participant bank = new Participant(0, call -> {
            calls.incrementAndGet();
            responses.acquire();
            return 200;
        })) {
            limit(settings, bank, 3);
            try (ServerProcess server = ServerProcess.start(place.resolve("data"), FreePort.choose(), "--settings",
                    settings.toString());
                    ApiWire api = new ApiWire(server.url())) {
                server.awaitListening();
                for (int i = 0; i < ORDERS; i++) {
                    confirm(api, "pay" + i, bank.url() + "/confirm");
                    confirm(api, "stock" + i, "branch:stock");
                }
                Eventually.holds("the backlog is published", TIMEOUT,
                        () -> calls.get() >= 3
                                && scrape(server).contains("holdfast_branch_waiting{branch=\"stock\"} " + ORDERS));
                assertThat(calls).hasValue(3);

                limit(settings, bank, 10);
                Eventually.holds("the new limit applies", TIMEOUT, () -> calls.get() == 10);

                responses.release(ORDERS);
                for (int i = 0; i < ORDERS; i++) {
                    assertThat(api.get("transactions/pay" + i + "/wait").json().path("state").asText())
                            .isEqualTo("CONFIRMED");
                }
                assertThat(calls).hasValue(ORDERS);
            }
        }
    }

    private static void limit(Path settings, Participant participant, int maxCalls) throws Exception {
        Files.writeString(settings, """
                participants: {"%s": {maxConcurrentCalls: %s}}
                version: 1
                """.formatted(URI.create(participant.url()).getAuthority(), maxCalls));
    }

    private static void confirm(ApiWire api, String gid, String address) throws Exception {
        assertThat(api.post("transactions", """
                {"gid": "%s", "policy": {"callTimeoutMillis": 60000}, "branches": [{"branchId": "b", "confirm": "%s"}]}
                """.formatted(gid, address)).status()).isEqualTo(201);
        api.post("transactions/" + gid + "/decision", "{\"decision\":\"confirm\"}");
    }

    private static String scrape(ServerProcess server) throws Exception {
        try (InputStream in = URI.create(server.url() + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
