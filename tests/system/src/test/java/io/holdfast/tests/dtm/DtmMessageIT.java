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
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two-phase messages over dtm's interface: sent, withdrawn, and asked about after their sender and the server died. */
@Tag("extended")
class DtmMessageIT {

    private static final Duration END = Duration.ofSeconds(30);
    private static final long DELAY_SECONDS = 2;

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path place;

    private final Map<String, List<String>> calls = new ConcurrentHashMap<>();

    private int answer(Participant.Call call) {
        if (call.op().equals("msg")) {
            // The sender of "lost" never committed.
            return call.gid().equals("lost") ? 409 : 200;
        }
        calls.computeIfAbsent(call.gid(), gid -> new CopyOnWriteArrayList<>()).add(call.op() + call.path());
        return 200;
    }

    @Test
    void everyMessageIsSentOrForgottenAsItsSenderCommitted() throws Exception {
        try (Participant shop = new Participant(0, this::answer);
                ServerProcess server = ServerProcess.start(place.resolve("data"), FreePort.choose())) {
            server.awaitListening();
            long delayedNanos;
            try (DtmWire dtm = new DtmWire(server.url())) {
                for (String gid : List.of("committed", "lost", "withdrawn")) {
                    assertThat(dtm.post("prepare", message(gid, shop)).isSuccess()).as(gid).isTrue();
                    assertThat(dtm.status(gid)).isEqualTo("prepared");
                }
                assertThat(dtm.post("abort", message("withdrawn", shop)).isSuccess()).isTrue();
                assertThat(dtm.post("submit", message("sent", shop)).isSuccess()).isTrue();
                ends(dtm, "sent", "succeed");
                ends(dtm, "withdrawn", "failed");
                delayedNanos = System.nanoTime();
                assertThat(dtm.post("submit", message("delayed", shop)
                        .put("custom_data", "{\"delay\":" + DELAY_SECONDS + "}")).isSuccess()).isTrue();
            }
            server.sigkill();
            server.startAgain();
            server.awaitListening();
            try (DtmWire dtm = new DtmWire(server.url())) {
                assertThat(dtm.post("prepare", message("unsent", shop)).isSuccess()).isTrue();
                ends(dtm, "unsent", "succeed");
                ends(dtm, "committed", "succeed");
                ends(dtm, "lost", "failed");
                ends(dtm, "delayed", "succeed");
                assertThat(System.nanoTime() - delayedNanos).isGreaterThan(TimeUnit.SECONDS.toNanos(DELAY_SECONDS - 1));
                assertThat(dtm.all("transType=msg")).hasSize(6);
                assertThat(dtm.all("transType=tcc")).isEmpty();
            }
        }
        List<String> both = List.of("action/first", "action/second");
        assertThat(calls).containsExactlyInAnyOrderEntriesOf(
                Map.of("sent", both, "committed", both, "delayed", both, "unsent", both));
    }

    private static void ends(DtmWire dtm, String gid, String status) throws Exception {
        Eventually.holds(gid + " is " + status, END, () -> dtm.status(gid).equals(status));
    }

    private static ObjectNode message(String gid, Participant shop) {
        ObjectNode message = DtmWire.transaction(gid, "msg").put("timeout_to_fail", 1)
                .put("query_prepared", shop.url() + "/asked");
        message.putArray("steps").add(DtmWire.object().put("action", shop.url() + "/first"))
                .add(DtmWire.object().put("action", shop.url() + "/second"));
        message.putArray("payloads").add("{\"amount\":30}").add("{\"amount\":30}");
        return message;
    }
}
