package io.holdfast.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.Reach;
import io.holdfast.tests.process.ServerGroup;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk of a leader stands still: its process lives, its network works, and no sync comes back. */
@Tag("nightly")
class StalledDiskIT {

    private static final int NODES = 3;
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(8);
    /** Some seconds until it is noticed, on a machine that has other things to do. */
    private static final long MOST_STALL_MILLIS = 25_000;

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    @Test
    void anotherNodeLeadsUntilTheLeadIsGivenBack() throws Exception {
        Path library = FaultyLibc.compile(directory);
        List<FaultyLibc> libcs = new ArrayList<>();
        List<Place> places = new ArrayList<>();
        for (int node = 1; node <= NODES; node++) {
            FaultyLibc libc = new FaultyLibc(library, directory.resolve("n" + node + ".faults"));
            libcs.add(libc);
            places.add(new Place("127.0.0.1", List.of(), libc.environment()));
        }
        try (ServerGroup group = new ServerGroup(directory, places, "", "")) {
            int stalled = group.awaitLeader();
            int healthy = (stalled + 1) % NODES;
            libcs.get(stalled).holdSyncs();
            try (DtmWire wire = new DtmWire(
                    new Reach(List.of(group.get(healthy).url()), "", ANSWER_LIMIT, "127.0.0.1"))) {
                long millis = Eventually.holds("the others go on", LIMIT, () -> begins(wire));
                assertThat(millis).isLessThan(MOST_STALL_MILLIS);
            }
            assertThat(group.get(stalled).isAlive()).isTrue();
            int next = group.awaitOtherLeader(stalled);
            libcs.get(stalled).heal();
            Eventually.holds("it has caught up", LIMIT, () -> {
                JsonNode member = group.seenBy(healthy).path("members").path(stalled);
                return member.path("up").asBoolean() && member.path("missingEntries").asLong(1) == 0;
            });
            assertThat(group.awaitLeader()).as("it does not take the lead by itself").isEqualTo(next);

            assertThat(lead(group.get(healthy).url(), "n" + (stalled + 1))).isEqualTo(200);
            assertThat(group.awaitLeader()).isEqualTo(stalled);

            group.get(healthy).sigkill();
            Eventually.holds("it is missed", LIMIT, () -> !group.seenBy(stalled).path("members").path(healthy)
                    .path("up").asBoolean(true));
        }
    }

    private static boolean begins(DtmWire wire) throws InterruptedException {
        try {
            return wire.post("prepare", DtmWire.transaction("begun", "tcc")).isSuccess();
        } catch (IOException e) {
            return false;
        }
    }

    private static int lead(String asked, String member) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(URI.create(asked + "/api/v1/cluster/members/" + member + "/lead"))
                    .POST(HttpRequest.BodyPublishers.noBody()).build(), HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }
}
