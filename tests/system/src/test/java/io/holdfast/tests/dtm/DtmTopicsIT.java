package io.holdfast.tests.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.components.FreePort;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Subscriptions to topics, while servers are killed. */
@Tag("extended")
class DtmTopicsIT {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path place;

    private final List<String> calls = new CopyOnWriteArrayList<>();

    private int answer(Participant.Call call) {
        calls.add(call.gid() + call.path() + " " + call.branchId());
        return 200;
    }

    private static boolean subscribe(DtmWire dtm, Participant shop, String path) throws Exception {
        return dtm.get("subscribe?topic=paid&url=" + shop.url() + path).isSuccess();
    }

    private static void send(DtmWire dtm, String gid) throws Exception {
        ObjectNode message = DtmWire.transaction(gid, "msg");
        message.putArray("steps").addObject().put("action", "topic://paid");
        assertThat(dtm.post("prepare", message).body()).contains("SUCCESS");
        assertThat(dtm.post("submit", message).body()).contains("SUCCESS");
        Eventually.holds(gid + " is sent", LIMIT, () -> dtm.status(gid).equals("succeed"));
    }

    @Test
    void aServerThatIsKilledKeepsThem() throws Exception {
        try (Participant shop = new Participant(0, this::answer);
                ServerProcess server = ServerProcess.start(place.resolve("data"), FreePort.choose())) {
            server.awaitListening();
            try (DtmWire dtm = new DtmWire(server.url())) {
                assertThat(subscribe(dtm, shop, "/a")).isTrue();
                assertThat(subscribe(dtm, shop, "/b")).isTrue();
                assertThat(dtm.get("unsubscribe?topic=paid&url=" + shop.url() + "/a").isSuccess()).isTrue();
                assertThat(subscribe(dtm, shop, "/c")).isTrue();
            }
            server.sigkill();
            server.startAgain();
            server.awaitListening();
            try (DtmWire dtm = new DtmWire(server.url())) {
                send(dtm, "g");
            }
        }
        assertThat(calls).containsExactlyInAnyOrder("g/b 01-01", "g/c 01-02");
    }

    @Test
    void everyNodeOfAGroupKnowsThemAtOnceAlsoAfterTheLeaderDied() throws Exception {
        try (Participant shop = new Participant(0, this::answer); ServerGroup group = new ServerGroup(place, 3, "")) {
            int leader = group.awaitLeader();
            int first = (leader + 1) % 3;
            int second = (leader + 2) % 3;
            try (DtmWire one = new DtmWire(group.get(first).url());
                    DtmWire other = new DtmWire(group.get(second).url())) {
                Eventually.holds("all nodes know topics", LIMIT, () -> subscribe(one, shop, "/a"));
                send(other, "before");
                assertThat(subscribe(other, shop, "/b")).isTrue();
                group.get(leader).sigkill();
                int next = group.awaitOtherLeader(leader);
                send(next == first ? other : one, "after");
            }
        }
        assertThat(calls).containsExactlyInAnyOrder("before/a 01", "after/a 01-01", "after/b 01-02");
    }
}
