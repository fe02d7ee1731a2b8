package io.holdfast.tests.workers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.holdfast.components.FreePort;
import io.holdfast.tests.process.ApiWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.Scrape;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.process.ServerProcess;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class ScalingIT {

    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final Path SCALED_OBJECT = Path.of(System.getProperty("holdfast.root", "../.."),
            "ops/kubernetes/workers/scaledobject.yaml");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    private String settings() throws Exception {
        return "settings: " + Files.writeString(directory.resolve("settings.yaml"), "version: 1\n") + "\n";
    }

    private void schedule(int workers) throws Exception {
        Files.writeString(directory.resolve("settings.yaml"),
                "schedule:\n- {from: 2020-01-01 00:00, to: 2120-01-01 00:00, zone: UTC, workers: " + workers
                        + "}\nversion: 1\n");
    }

    private ServerProcess server(String workers) throws Exception {
        Path config = Files.writeString(directory.resolve("config.yaml"), settings() + "workers: " + workers);
        return ServerProcess.start(directory.resolve("data"), FreePort.choose(), "--config", config.toString());
    }

    private static void confirm(ApiWire wire, String gid, Participant participant) throws Exception {
        assertThat(wire.post("transactions", """
                {"gid":"%s","policy":{"callTimeoutMillis":120000},"branches":[{"branchId":"a","confirm":"%s/a"}]}
                """.formatted(gid, participant.url())).status()).isEqualTo(201);
        wire.post("transactions/" + gid + "/decision", "{\"decision\":\"confirm\"}");
    }

    /** Two workers would leave 96 of these calls waiting. */
    @Test
    void scheduledWorkersAreReadyBeforeTheLoad() throws Exception {
        CountDownLatch arrived = new CountDownLatch(129);
        Participant.Behaviour slow = call -> {
            arrived.countDown();
            arrived.await();
            return 200;
        };
        try (ServerProcess server = server("{required: true, local: {min: 2, max: 8, slots: 16}}");
                Participant first = new Participant(0, slow);
                Participant second = new Participant(0, slow);
                ApiWire wire = new ApiWire(server.url())) {
            server.awaitListening();
            Eventually.holds("two workers", LIMIT, () -> Scrape.value(server, "holdfast_workers") == 2);
            schedule(8);
            Eventually.holds("eight workers", LIMIT, () -> Scrape.value(server, "holdfast_workers_slots") == 128);
            for (int i = 0; i < 128; i++) {
                confirm(wire, "g" + i, i % 2 == 0 ? first : second);
            }
            Eventually.holds("at most 50 calls wait", LIMIT, () -> arrived.getCount() <= 51);
            assertThat(Scrape.value(server, "holdfast_calls_waiting")).isLessThanOrEqualTo(50);
        }
    }

    @Test
    void stoppingWorkerCompletesALongCall() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        try (ServerProcess server = server("{required: true}");
                Participant participant = new Participant(0, call -> {
                    calls.incrementAndGet();
                    Eventually.pass(40_000);
                    return 200;
                });
                ApiWire wire = new ApiWire(server.url());
                WorkerProcess worker = WorkerProcess.start(directory, "only", server.url(), 8)) {
            server.awaitListening();
            confirm(wire, "long", participant);
            Eventually.holds("the call has begun", LIMIT, () -> calls.get() == 1);
            Eventually.pass(3_000);
            worker.sigterm();
            Eventually.holds("the only worker has reported it", LIMIT, () -> wire.state("long").equals("CONFIRMED"));
            assertThat(worker.awaitEnd()).isZero();
            assertThat(calls).hasValue(1);
        }
    }

    @Test
    void kedaQuerySurvivesLeaderChangesAndIsEmptyWithoutNodes() throws Exception {
        String query = new YAMLMapper().readTree(SCALED_OBJECT.toFile()).at("/spec/triggers/0/metadata/query").asText();
        try (ServerGroup cluster = new ServerGroup(directory, 3,
                settings() + "workers: {elsewhere: {least: 1, most: 324}}\n");
                Prometheus prometheus = new Prometheus(directory, cluster.urls())) {
            schedule(324);
            for (int change = 0; change < 3; change++) {
                int leader = cluster.awaitLeader();
                awaitWanted(prometheus, query, cluster.get(leader), 324);
                cluster.get(leader).sigkill();
                cluster.awaitOtherLeader(leader);
                cluster.get(leader).startAgain();
                cluster.get(leader).awaitListening();
            }
            int leader = cluster.awaitLeader();
            awaitWanted(prometheus, query, cluster.get(leader), 324);

            String nodes = String.join(",", cluster.urls());
            try (WorkerProcess _ = WorkerProcess.start(directory, "one", nodes, 8);
                    WorkerProcess _ = WorkerProcess.start(directory, "two", nodes, 8)) {
                schedule(1);
                Eventually.holds("all nodes have both workers", LIMIT,
                        () -> prometheus.values("sum(holdfast_workers)").equals(List.of(6)));
                cluster.get(leader).sigkill();
                awaitWanted(prometheus, query, cluster.get(cluster.awaitOtherLeader(leader)), 2);
            }
            cluster.servers().forEach(ServerProcess::close);
            Eventually.holds("the query has no result", LIMIT,
                    () -> prometheus.values("sum(up)").equals(List.of(0)) && prometheus.values(query).isEmpty());
        }
    }

    private static void awaitWanted(Prometheus prometheus, String query, ServerProcess leader, int wanted)
            throws Exception {
        String ofLeader = "holdfast_workers_wanted{instance='" + URI.create(leader.url()).getAuthority() + "'}";
        Eventually.holds("only the leader requests " + wanted, LIMIT, () -> {
            List<Integer> result = prometheus.values(query);
            assertThat(result).allMatch(value -> value >= wanted);
            return result.equals(List.of(wanted)) && prometheus.values(ofLeader).equals(result)
                    && prometheus.values("holdfast_workers_wanted").size() == 1;
        });
    }
}
