package io.holdfast.tests.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.components.FreePort;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Delayed messages come on time, also while very many others wait. */
@Tag("nightly")
class DelayedMessagesIT {

    private static final int WAITING = Integer.getInteger("holdfast.messages", 100_000);
    private static final int MEASURED = 100;
    private static final int CALLERS = 32;
    private static final int LATEST_MILLIS = 200;

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    private static void send(DtmWire wire, String url, String gid, int delaySeconds) throws Exception {
        ObjectNode message = DtmWire.transaction(gid, "msg").put("custom_data", "{\"delay\": " + delaySeconds + "}");
        message.putArray("steps").addObject().put("action", url + "/arrive");
        message.putArray("payloads").add("{}");
        assertThat(wire.post("submit", message).isSuccess()).as(gid).isTrue();
    }

    @Test
    void aMessageComesWithinAMomentOfItsTime() throws Exception {
        Map<String, Long> arrived = new ConcurrentHashMap<>();
        ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
        try (Participant participant = new Participant(0, call -> {
            arrived.put(call.gid(), System.currentTimeMillis());
            return 200;
        });
                ServerProcess server = ServerProcess.start(directory.resolve("data"), FreePort.choose());
                DtmWire wire = new DtmWire(server.url())) {
            server.awaitListening();
            List<Future<?>> all = new ArrayList<>();
            for (int caller = 0; caller < CALLERS; caller++) {
                int first = caller;
                all.add(callers.submit(() -> {
                    for (int i = first; i < WAITING; i += CALLERS) {
                        send(wire, participant.url(), "waiting-" + i, 86_400);
                    }
                    return null;
                }));
            }
            for (Future<?> one : all) {
                one.get();
            }
            for (int i = 0; i < MEASURED; i++) {
                send(wire, participant.url(), "measured-" + i, 2 + i % 5);
            }
            Eventually.holds("all have come", Duration.ofMinutes(1), () -> arrived.size() >= MEASURED);
            List<Long> late = new ArrayList<>();
            for (int i = 0; i < MEASURED; i++) {
                String gid = "measured-" + i;
                long begun = OffsetDateTime.parse(wire.query(gid).path("transaction").path("create_time").asText())
                        .toInstant().toEpochMilli();
                late.add(arrived.getOrDefault(gid, Long.MAX_VALUE) - begun - (2 + i % 5) * 1_000L);
            }
            Collections.sort(late);
            System.out.println("DELAY: " + WAITING + " waiting; " + MEASURED + " came " + late.getFirst() + " to "
                    + late.getLast() + " ms after their time, p50 " + late.get(MEASURED / 2) + " ms");
            assertThat(late.getFirst()).as("too early").isNotNegative();
            assertThat(late.getLast()).as("the latest, in ms").isLessThan(LATEST_MILLIS);
            assertThat(arrived).as("others").hasSize(MEASURED);
        } finally {
            callers.shutdownNow();
        }
    }
}
